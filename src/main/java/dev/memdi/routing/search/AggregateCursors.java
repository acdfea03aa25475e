package dev.memdi.routing.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.memory.Reservation;
import dev.memdi.routing.search.AggregateCursor.Stored;
import dev.memdi.search.SearchException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The open cursors of a node's aggregations. One node at a time has a cursor. Another node asks it
 * for the next stored rows, or takes the cursor over if its matches are still unread. Thread-safe.
 */
public final class AggregateCursors implements Peers.Service {
  /** Lua prints 14 digits of a number, and some clients store cursors in a double. */
  public static final long MAX_ID = 99_999_999_999_999L;

  /** The count that takes the whole cursor, to delete it. */
  public static final int DELETE = -1;

  /** A page of stored rows ends when it has this size. */
  private static final long PAGE_BYTES = 1 << 20;

  /** Of stored rows, {@code cursor} has none: they are in {@code rows}. */
  private record Open(
      long id, AggregateCursor cursor, Deque<List<ReplyValue>> rows, long bytes, long deadline) {}

  private final Peers peers;
  private final Clock clock;
  private final Reservation paid;
  private final Map<Long, Open> byId = new HashMap<>();
  private final NavigableSet<Open> byDeadline =
      new TreeSet<>(Comparator.comparingLong(Open::deadline).thenComparingLong(Open::id));
  private final long startNanos;
  private long bytes;

  /**
   * The cursors of the node with these peers.
   *
   * @param paid pays for them
   */
  public static AggregateCursors of(Peers peers, Clock clock, Reservation paid) {
    return (AggregateCursors)
        peers.serve(PeerNote.Topic.AGGREGATE_CURSORS, new AggregateCursors(peers, clock, paid));
  }

  private AggregateCursors(Peers peers, Clock clock, Reservation paid) {
    this.peers = peers;
    this.clock = clock;
    this.paid = paid;
    this.startNanos = clock.nanos();
  }

  /** Throws {@link SearchException} if all cursors together would exceed {@code maxBytes}. */
  public void open(long id, AggregateCursor cursor, long maxBytes) {
    long size = cursor.bytes();
    if (cursor.rest() instanceof Stored stored) {
      admit(
          id,
          cursor.with(new Stored(List.of(), false)),
          new ArrayDeque<>(stored.rows()),
          size,
          maxBytes);
    } else {
      admit(id, cursor, new ArrayDeque<>(0), size, maxBytes);
    }
  }

  private synchronized void admit(
      long id, AggregateCursor cursor, Deque<List<ReplyValue>> rows, long size, long maxBytes) {
    expire();
    if (bytes + size > maxBytes) {
      throw new SearchException(
          "The cursors of this node need more than %d bytes: close some with FT.CURSOR DEL, narrow the query, or raise memdi.limits.command-memory"
              .formatted(maxBytes));
    }
    put(id, cursor, rows, size);
  }

  private void put(long id, AggregateCursor cursor, Deque<List<ReplyValue>> rows, long size) {
    Open open = new Open(id, cursor, rows, size, now() + cursor.paging().maxIdle().toNanos());
    Optional.ofNullable(byId.get(id)).ifPresent(this::remove);
    byId.put(id, open);
    byDeadline.add(open);
    count(size);
  }

  private void remove(Open open) {
    byId.remove(open.id);
    byDeadline.remove(open);
    count(-open.bytes);
  }

  private void count(long more) {
    bytes += more;
    paid.set(bytes);
  }

  private long now() {
    return clock.nanos() - startNanos;
  }

  /** Frees the memory of the cursors that were idle for too long. */
  public synchronized void expire() {
    while (!byDeadline.isEmpty() && byDeadline.first().deadline <= now()) {
      remove(byDeadline.first());
    }
  }

  /**
   * Takes from any node the next stored rows of a cursor, or the whole of an unread one. The caller
   * must open that again.
   *
   * @param count of the rows; 0 for the cursor's own, or {@link #DELETE}
   */
  public CompletableFuture<Optional<AggregateCursor>> take(
      long id, String owner, long identity, int count) {
    Optional<AggregateCursor> here = takeHere(id, owner, identity, count);
    if (here.isPresent()) {
      return CompletableFuture.completedFuture(here);
    }
    CompletableFuture<SortedMap<NodeId, Bytes>> answers = new CompletableFuture<>();
    peers.ask(note(id, owner, identity, count), answers::complete);
    return answers.thenApply(all -> {
      Optional<Bytes> found = all.values().stream().filter(it -> !it.isEmpty()).findFirst();
      if (found.isEmpty() && all.size() < peers.nodes().size()) {
        // A late node may still give up a page, so a retry must not continue behind it.
        peers.sendToAll(note(id, owner, identity, DELETE));
      }
      return found.map(AggregateCursor::decode);
    });
  }

  private static PeerNote note(long id, String owner, long identity, int count) {
    ByteWriter body = new ByteWriter();
    body.putLong(identity);
    body.putInt(count);
    return new PeerNote(PeerNote.Topic.AGGREGATE_CURSORS, 0, id, Bytes.utf8(owner), body.toBytes());
  }

  @Override
  public Bytes handle(NodeId from, PeerNote note) {
    ByteReader body = new ByteReader(note.body());
    return takeHere(note.number(), note.name().utf8(), body.takeLong(), body.takeInt())
        .map(AggregateCursor::encode)
        .orElse(Bytes.EMPTY);
  }

  private synchronized Optional<AggregateCursor> takeHere(
      long id, String owner, long identity, int count) {
    expire();
    Open open = byId.get(id);
    if (open == null || !open.cursor.owner().equals(owner) || open.cursor.identity() != identity) {
      return Optional.empty();
    }
    remove(open);
    if (count == DELETE || !(open.cursor.rest() instanceof Stored)) {
      return Optional.of(open.cursor);
    }
    int wanted = count > 0 ? count : open.cursor.paging().count();
    List<List<ReplyValue>> page = new ArrayList<>();
    long size = 0;
    while (page.size() < wanted && size < PAGE_BYTES && !open.rows.isEmpty()) {
      page.add(open.rows.removeFirst());
      size += AggregateCursor.bytes(page.getLast());
    }
    if (!open.rows.isEmpty()) {
      put(id, open.cursor, open.rows, open.bytes - size);
    }
    return Optional.of(open.cursor.with(new Stored(page, open.rows.isEmpty())));
  }
}
