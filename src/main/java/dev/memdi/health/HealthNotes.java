package dev.memdi.health;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.HealthChanged;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.health.core.HealthJudge.Verdict;
import dev.memdi.health.core.Vitals;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges values and verdicts with the other nodes, and measures the round trips to them. Nodes
 * of release 0.6.0 ignore the topic. Thread-safe.
 */
final class HealthNotes implements Peers.StatefulService {
  private static final Logger LOG = LoggerFactory.getLogger(HealthNotes.class);
  private static final int QUESTION = 0;

  /**
   * The number is the sender's time, which the echo returns. The name is its sickness, or empty: a
   * node that starts, or that the sender had forgotten, may have missed a change.
   */
  private static final int PING = 1;

  private static final int ECHO = 2;

  private final Peers peers;
  private final Clock clock;
  private final HealthMeters meters;
  private final Supplier<Vitals> own;
  private final Consumer<HealthChanged> changes;
  private final SortedMap<NodeId, Sickness> sick = new TreeMap<>();
  private final Set<NodeId> started = new HashSet<>(); // the first ping may wait for the start

  HealthNotes(
      Peers peers,
      Clock clock,
      HealthMeters meters,
      Supplier<Vitals> own,
      Consumer<HealthChanged> changes) {
    this.peers = peers;
    this.clock = clock;
    this.meters = meters;
    this.own = own;
    this.changes = changes;
  }

  /** Passes on the values of the peers that answer in time, and are not sick. */
  void ask(Consumer<List<Vitals>> then) {
    peers.ask(note(QUESTION, 0, ""), answers -> then.accept(ofSoundPeers(answers)));
  }

  private synchronized List<Vitals> ofSoundPeers(Map<NodeId, Bytes> answers) {
    return answers.entrySet().stream()
        .filter(answer -> !answer.getValue().isEmpty() && !sick.containsKey(answer.getKey()))
        .map(answer -> read(new ByteReader(answer.getValue())))
        .toList();
  }

  /** Tells the others this node's sickness. A silent one gets only its changes. */
  synchronized void ping(Supplier<Optional<Verdict>> latest) {
    Optional<Verdict> verdict = latest.get();
    boolean hasChanged = set(peers.self(), verdict.map(Verdict::cause));
    peers.nodes().stream().filter(node -> hasChanged || peers.answers(node)).forEach(this::ping);
    if (hasChanged) {
      verdict.ifPresentOrElse(
          it -> LOG.warn("this node is sick, and gives way to the others: {}", it.text()),
          () -> LOG.info("this node is well again"));
    }
  }

  private void ping(NodeId node) {
    Sickness cause = sick.get(peers.self());
    peers.sendState(node, note(PING, clock.nanos(), cause == null ? "" : cause.name()));
  }

  @Override
  public synchronized void greet(NodeId node) {
    if (sick.containsKey(peers.self())) {
      ping(node);
    }
  }

  @Override
  public synchronized void forget(NodeId node) {
    set(node, Optional.empty());
    started.remove(node);
    if (peers.nodes().stream().noneMatch(other -> other.name().equals(node.name()))) {
      meters.forget(node.name());
    }
  }

  @Override
  public synchronized Bytes handle(NodeId from, PeerNote note) {
    if (note.kind() == QUESTION) {
      return write(own.get());
    } else if (!peers.nodes().contains(from)) {
      return Bytes.EMPTY; // it was forgotten meanwhile
    } else if (note.kind() == PING) {
      String name = note.name().utf8();
      set(from, Arrays.stream(Sickness.values()).filter(it -> it.name().equals(name)).findAny());
      peers.send(from, note(ECHO, note.number(), ""));
    } else if (note.kind() == ECHO && !started.add(from)) {
      meters.roundTrip(from.name(), clock.nanos() - note.number());
    }
    return Bytes.EMPTY;
  }

  private boolean set(NodeId node, Optional<Sickness> cause) {
    boolean differs = !cause.equals(Optional.ofNullable(sick.get(node)));
    if (differs) {
      sick.compute(node, (_, _) -> cause.orElse(null));
      changes.accept(new HealthChanged(new TreeMap<>(sick)));
    }
    return differs;
  }

  private static PeerNote note(int kind, long number, String name) {
    return new PeerNote(PeerNote.Topic.HEALTH, kind, number, Bytes.utf8(name));
  }

  private static Bytes write(Vitals vitals) {
    ByteWriter out = new ByteWriter();
    out.putSigned(vitals.latePercent());
    out.putSigned(vitals.busyPercent());
    out.putSigned(vitals.open());
    out.putSigned(vitals.openBytes());
    out.putSigned(vitals.longest());
    out.putSigned(vitals.mean());
    out.putSigned(vitals.sinceWrite());
    out.putSigned(vitals.bytes());
    out.putSigned(vitals.largest());
    return out.toBytes();
  }

  /** A later release may add values at the end. */
  private static Vitals read(ByteReader in) {
    return new Vitals(
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned(),
        in.takeSigned());
  }
}
