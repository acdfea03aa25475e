package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.PeerNote.Topic;
import dev.memdi.cluster.peer.Peers;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes the invalidations of {@code CLIENT TRACKING REDIRECT} to their target, at any node. The
 * target must have the user of the tracking client. Thread-safe.
 */
public final class Redirects implements Peers.Service {
  // The kinds of notes. Their number is the ID of a client of the receiver.
  private static final int FIND = 0;
  private static final int INVALIDATE = 1;
  private static final int BROKEN = 2;

  private static final Bytes FOUND = Bytes.utf8("1");

  /** The connection that gets a client's invalidations. */
  public record Target(NodeId node, long id) {}

  private final Clients clients;
  private final Peers peers;

  Redirects(Clients clients, Peers peers) {
    this.clients = clients;
    this.peers = peers;
  }

  /** Looks for the target with that ID. {@code whenDone} runs on any thread. */
  public void find(Client client, long id, Consumer<Optional<Target>> whenDone) {
    if (local(id, userOf(client)).isPresent()) {
      whenDone.accept(Optional.of(new Target(peers.self(), id)));
      return;
    }
    peers.ask(
        new PeerNote(Topic.TRACKING, FIND, id, userOf(client)),
        answers ->
            whenDone.accept(
                answers.entrySet().stream()
                    .filter(answer -> answer.getValue().equals(FOUND))
                    .map(answer -> new Target(answer.getKey(), id))
                    .findFirst()));
  }

  /** Returns false if the target is known to be gone. */
  boolean send(Client client, Target target, List<ReplyValue> messages) {
    if (target.node.equals(peers.self())) {
      return deliver(target.id, userOf(client), messages);
    }
    ByteWriter out = new ByteWriter();
    out.putLong(client.id());
    out.putVarint(messages.size());
    for (ReplyValue message : messages) { // no names stand for all keys
      List<ReplyValue> names =
          message instanceof ReplyValue.Aggregate(_, var some) ? some : List.of();
      out.putList(names, name -> out.putBytes(((ReplyValue.Bulk) name).bytes()));
    }
    PeerNote note =
        new PeerNote(Topic.TRACKING, INVALIDATE, target.id, userOf(client), out.toBytes());
    if (peers.send(target.node, note)) {
      return true;
    }
    if (peers.nodes().contains(target.node)) {
      client.close(); // the queue is full, and only this makes its program empty the cache
    }
    return false;
  }

  @Override
  public Bytes handle(NodeId from, PeerNote note) {
    switch (note.kind()) {
      case FIND -> {
        return local(note.number(), note.name()).isPresent() ? FOUND : Bytes.EMPTY;
      }
      case INVALIDATE -> invalidate(from, note);
      case BROKEN -> {
        long target = new ByteReader(note.body()).takeLong();
        clients.withId(note.number()).map(Client::tracker).ifPresent(it -> it.lost(target));
      }
      default -> {} // of a later version
    }
    return Bytes.EMPTY;
  }

  private void invalidate(NodeId from, PeerNote note) {
    ByteReader in = new ByteReader(note.body());
    long tracker = in.takeLong();
    List<ReplyValue> messages =
        in.takeList(
            "invalidations",
            () -> {
              List<ReplyValue> names = in.takeList("names", () -> ReplyValue.bulk(in.takeBytes()));
              return names.isEmpty() ? ReplyValue.NULL : ReplyValue.array(names);
            });
    if (!deliver(note.number(), note.name(), messages)) {
      Bytes target = ByteWriter.encode(out -> out.putLong(note.number()));
      var broken = new PeerNote(Topic.TRACKING, BROKEN, tracker, Bytes.EMPTY, target);
      var _ = peers.send(from, broken);
    }
  }

  private boolean deliver(long id, Bytes user, List<ReplyValue> messages) {
    Optional<Client> target = local(id, user);
    target.ifPresent(to -> to.push(out -> Tracker.write(messages, to, to.isSubscribed(), out)));
    return target.isPresent();
  }

  private Optional<Client> local(long id, Bytes user) {
    return clients.withId(id).filter(client -> userOf(client).equals(user));
  }

  private static Bytes userOf(Client client) {
    return Bytes.utf8(client.node().user().name());
  }
}
