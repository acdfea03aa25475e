package dev.memdi.routing.watch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * What nodes share about the watches of Java clients that know no generations. In a keyspace's
 * initial generation, such a watch polls the shards, and a switch gives it a gap. Later its
 * position is a <em>handle</em>: a number that stands for a resume token. Thread-safe.
 */
public final class LegacyWatches {
  // the kinds of notes
  private static final int ARE_OPEN = 0;
  private static final int SAVE = 1;
  private static final int FIND = 2;

  /** An idle watch polls every few seconds. */
  private static final long OPEN_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long MAX_BYTES = 8 << 20;
  private static final int OVERHEAD = 160;

  private record Saved(long previous, Bytes token) {}

  private final Peers peers;
  private final Clock clock;
  private final Map<String, Long> polledAt = new ConcurrentHashMap<>(); // by keyspace
  private final LinkedHashMap<Long, Saved> byHandle = new LinkedHashMap<>(); // oldest first
  private long bytes;

  private LegacyWatches(Peers peers, Clock clock) {
    this.peers = peers;
    this.clock = clock;
  }

  /** Answers the notes of other nodes from now on. */
  public static LegacyWatches serve(Peers peers, Clock clock) {
    LegacyWatches watches = new LegacyWatches(peers, clock);
    peers.serve(PeerNote.Topic.WATCHES, (_, note) -> watches.answer(note));
    return watches;
  }

  /**
   * Asks all nodes whether a switch would give such a watch a gap. That takes a second at most. All
   * nodes must support resharding.
   */
  public static void areOpen(Peers peers, String keyspace, Consumer<Boolean> whenKnown) {
    PeerNote question = new PeerNote(PeerNote.Topic.WATCHES, ARE_OPEN, 0, Bytes.utf8(keyspace));
    askAny(peers, question, answer -> whenKnown.accept(answer.isPresent()));
  }

  /** Notes that such a watch has polled a shard. */
  public void polled(String keyspace) {
    long now = clock.nanos();
    if (polledAt.put(keyspace, now) == null) {
      polledAt.values().removeIf(at -> now - at > OPEN_NANOS);
    }
  }

  /**
   * Stores a token on all nodes that answer, so that its watch survives the loss of this node.
   *
   * @param previous the handle that the client has sent. It stays valid in case the answer is lost.
   */
  public void save(long handle, long previous, String token, Runnable whenSaved) {
    ByteWriter body = new ByteWriter();
    body.putLong(previous);
    PeerNote note =
        new PeerNote(PeerNote.Topic.WATCHES, SAVE, handle, Bytes.utf8(token), body.toBytes());
    var _ = peers.askSelf(note);
    peers.sendToAll(note);
    peers.whenHandled(peers.position(), whenSaved);
  }

  /** Looks up the token of a handle; empty if no node has it. */
  public void find(long handle, Consumer<Optional<String>> whenDone) {
    PeerNote question = new PeerNote(PeerNote.Topic.WATCHES, FIND, handle, Bytes.EMPTY);
    askAny(peers, question, answer -> whenDone.accept(answer.map(token -> token.utf8())));
  }

  private static void askAny(Peers peers, PeerNote question, Consumer<Optional<Bytes>> whenDone) {
    Bytes own = peers.askSelf(question);
    if (own.length() > 0) {
      whenDone.accept(Optional.of(own));
    } else {
      peers.ask(
          question,
          all -> whenDone.accept(all.values().stream().filter(it -> it.length() > 0).findFirst()));
    }
  }

  private synchronized Bytes answer(PeerNote note) {
    return switch (note.kind()) {
      case ARE_OPEN -> {
        Long at = polledAt.get(note.name().utf8());
        yield at != null && clock.nanos() - at <= OPEN_NANOS ? note.name() : Bytes.EMPTY;
      }
      case SAVE -> {
        store(note.number(), new Saved(new ByteReader(note.body()).takeLong(), note.name()));
        yield Bytes.EMPTY;
      }
      case FIND ->
          Optional.ofNullable(byHandle.get(note.number())).map(Saved::token).orElse(Bytes.EMPTY);
      default -> Bytes.EMPTY;
    };
  }

  private void store(long handle, Saved saved) {
    Saved received = byHandle.get(saved.previous());
    if (received != null) {
      remove(received.previous());
    }
    remove(handle);
    byHandle.put(handle, saved);
    bytes += OVERHEAD + saved.token().length();
    while (bytes > MAX_BYTES) {
      remove(byHandle.firstEntry().getKey());
    }
  }

  private void remove(long handle) {
    Saved removed = byHandle.remove(handle);
    if (removed != null) {
      bytes -= OVERHEAD + removed.token().length();
    }
  }
}
