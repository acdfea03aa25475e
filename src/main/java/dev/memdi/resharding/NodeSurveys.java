package dev.memdi.resharding;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.placement.core.Space;
import dev.memdi.resharding.core.NodeSpace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Asks all nodes for their space, and answers such questions. It runs in the driver's actor, since
 * measuring the free disk space could block the event loop that receives the notes.
 */
final class NodeSurveys {
  private static final int QUESTION = 0;
  private static final int ANSWER = 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(4); // a crowd delays answers

  private record Survey(
      Set<NodeId> awaited, List<NodeSpace> answers, CompletableFuture<List<NodeSpace>> result) {}

  private final Peers peers;
  private final Mailbox mailbox;
  private final Supplier<NodeSpace> own;
  private final Map<Long, Survey> open = new TreeMap<>();
  private long last;

  NodeSurveys(Peers peers, Mailbox mailbox, Supplier<NodeSpace> own) {
    this.peers = peers;
    this.mailbox = mailbox;
    this.own = own;
    peers.serve(
        PeerNote.Topic.SPACE,
        (from, note) -> {
          mailbox.run(() -> receive(from, note));
          return Bytes.EMPTY;
        });
  }

  /** Completes in the actor, with the answers that come in time. */
  CompletionStage<List<NodeSpace>> ask(ClusterView view) {
    long number = ++last;
    Survey survey = new Survey(new TreeSet<>(), new ArrayList<>(), new CompletableFuture<>());
    open.put(number, survey);
    survey.awaited.add(peers.self());
    for (ClusterView.Node node : view.nodes()) {
      if (peers.answers(node.id())
          && peers.send(
              node.id(), new PeerNote(PeerNote.Topic.SPACE, QUESTION, number, Bytes.EMPTY))) {
        survey.awaited.add(node.id());
      }
    }
    mailbox.schedule(number, TIMEOUT, () -> end(number));
    answered(number, peers.self(), own.get());
    return survey.result;
  }

  private void receive(NodeId from, PeerNote note) {
    if (note.kind() == QUESTION) {
      peers.send(
          from,
          new PeerNote(
              PeerNote.Topic.SPACE, ANSWER, note.number(), Bytes.EMPTY, encode(own.get())));
    } else if (note.kind() == ANSWER) {
      answered(note.number(), from, decode(from.name(), note.body()));
    }
  }

  private void answered(long number, NodeId from, NodeSpace space) {
    Survey survey = open.get(number);
    if (survey != null && survey.awaited.remove(from)) {
      survey.answers.add(space);
      if (survey.awaited.isEmpty()) {
        end(number);
      }
    }
  }

  private void end(long number) {
    mailbox.cancel(number);
    Survey survey = open.remove(number);
    if (survey != null) {
      survey.answers.sort(Comparator.comparing(NodeSpace::name));
      survey.result.complete(survey.answers);
    }
  }

  static Bytes encode(NodeSpace node) {
    ByteWriter out = new ByteWriter();
    out.putText(node.version());
    out.putText(node.zone());
    put(out, node.used());
    put(out, node.capacity());
    out.putVarint(node.replicas().size());
    node.replicas()
        .forEach((shard, replica) -> {
          out.putInt(shard);
          out.putVarint(replica.keys());
          put(out, replica.size());
        });
    out.putList(node.backups(), out::putInt);
    node.replicas().values().forEach(replica -> put(out, replica.indexes()));
    out.putVarint(node.ceiling());
    return out.toBytes();
  }

  /** Ignores further bytes, so that later releases can add fields. */
  static NodeSpace decode(String name, Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    String version = in.takeText();
    String zone = in.takeText();
    Space used = takeSpace(in);
    Space capacity = takeSpace(in);
    SortedMap<Integer, NodeSpace.Replica> replicas = new TreeMap<>();
    for (int left = in.takeCount("replicas"); left > 0; left--) {
      replicas.put(
          in.takeInt(), new NodeSpace.Replica(in.takeVarint(), takeSpace(in), ReplicaIndexes.NONE));
    }
    List<Integer> backups = in.takeList("backups", in::takeInt);
    replicas.replaceAll((_, it) -> new NodeSpace.Replica(it.keys(), it.size(), takeIndexes(in)));
    long ceiling = in.takeVarint();
    return new NodeSpace(name, version, zone, used, capacity, replicas, backups, ceiling);
  }

  private static void put(ByteWriter out, ReplicaIndexes indexes) {
    out.putInt(indexes.usable());
    out.putInt(indexes.building());
    out.putInt(indexes.failed());
    out.putInt(indexes.permille());
    out.putVarint(indexes.fixedBytes());
  }

  private static ReplicaIndexes takeIndexes(ByteReader in) {
    return new ReplicaIndexes(
        in.takeInt(), in.takeInt(), in.takeInt(), in.takeInt(), in.takeVarint());
  }

  private static void put(ByteWriter out, Space space) {
    out.putVarint(space.memory());
    out.putVarint(space.disk());
  }

  private static Space takeSpace(ByteReader in) {
    return new Space(in.takeVarint(), in.takeVarint());
  }
}
