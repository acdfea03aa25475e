package dev.memdi.leaderless.read;

import dev.memdi.api.Assurance;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.SizeEstimate;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.replication.QuorumReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The fast path of quorum reads, like Cassandra's digest reads. It answers from this node's
 * replicas if enough other nodes have the same digests. One message covers all partitions. If a
 * digest differs or is late, the partition does a full quorum read with read repair.
 */
public final class DigestReads extends TimedActor<DigestReads.Command> {
  public sealed interface Command permits DigestMessage, Read, ViewChanged, Flush, Review, Drop {}

  /**
   * @param whenDone runs on this actor's thread, or on that of the partition
   * @param unreserved whether the partition refuses the read if its answer is large
   */
  public record Read(int partition, Request request, Consumer<Outcome> whenDone, boolean unreserved)
      implements Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** The keyspace was dropped. */
  public record Drop() implements Command {}

  record Flush() implements Command {}

  record Review() implements Command {}

  /**
   * The dependencies of this actor.
   *
   * @param partitions this node's replicas
   * @param answerBytes the largest answer to one request. The partition refuses larger ones.
   * @param transport sends a message to the same actor on the node with that address
   * @param fallback passes a read to its partition, for a full quorum read
   */
  public record Parts(
      NodeId self,
      Clock clock,
      List<LocalReads> partitions,
      LeaderlessRules rules,
      long answerBytes,
      BiConsumer<String, DigestMessage> transport,
      Consumer<Read> fallback) {}

  /** How long requests may still come after the keyspace was dropped. */
  private static final Duration KNOWN_FOR = Duration.ofMinutes(1);

  /** How long a node that was late is not asked. */
  private static final long AVOIDED_NANOS = 1_000_000_000;

  /** A waiting read has its own copy of the values. Beyond this, large ones need a reservation. */
  private static final long MAX_WAITING_BYTES = 4 << 20;

  private static final class Waiting {
    private final Read read;
    private final Outcome outcome;
    private final long unreservedBytes;
    private int missing;

    private Waiting(Read read, Outcome outcome, long unreservedBytes, int missing) {
      this.read = read;
      this.outcome = outcome;
      this.unreservedBytes = unreservedBytes;
      this.missing = missing;
    }
  }

  /** The reads for one message to one node. */
  private record Batch(List<Waiting> reads, List<DigestMessage.Digest> digests) {}

  private record Sent(String node, long at, List<Waiting> reads) {}

  private final Parts parts;
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<String, Long> lateAt = new HashMap<>();
  private final Map<String, Batch> gathered = new TreeMap<>();
  private final Map<Long, Sent> sent = new TreeMap<>();
  private Set<String> sick = Set.of();
  private long unreservedBytes;
  private long last;
  private boolean dropped;

  private DigestReads(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context, timers);
    this.parts = parts;
    // responses to an earlier incarnation may still arrive
    this.last = parts.self().incarnation() & Long.MAX_VALUE;
  }

  public static Behavior<Command> create(Parts parts) {
    return setup((context, timers) -> new DigestReads(context, timers, parts));
  }

  /** Whether a request may be for this. */
  public static boolean takes(Request request) {
    return (request.consistency() == Consistency.QUORUM || request.consistency() == Consistency.ALL)
        && (request.operation() instanceof Operation.Get
            || request.operation() instanceof Operation.Contains
            || request.operation() instanceof Operation.GetMany)
        && request.timeout().compareTo(QuorumReads.LATE.multipliedBy(5)) > 0;
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Read read -> begin(read);
      case DigestMessage.DigestRequest request -> answer(request);
      case DigestMessage.DigestResponse same -> answered(same);
      case Flush _ -> flush();
      case Review _ -> review();
      case ViewChanged(ClusterView view) -> {
        sick = view.sick().keySet();
        addresses.clear();
        view.nodes().forEach(node -> addresses.put(node.id().name(), node.address()));
      }
      case Drop again when dropped -> {
        return Behaviors.stopped();
      }
      case Drop drop -> {
        dropped = true; // the partitions refuse what is still in flight
        timers.startSingleTimer(Drop.class, drop, KNOWN_FOR);
      }
    }
    return Behaviors.same();
  }

  private void begin(Read read) {
    LocalReads.Draft draft = dropped ? null : draft(read);
    int replicaCount = draft == null ? 0 : draft.quorum().replicaCount();
    boolean all = read.request().consistency() == Consistency.ALL;
    int needed = draft == null ? 0 : all ? replicaCount : draft.quorum().size();
    List<String> nodes = draft == null ? List.of() : choose(draft.quorum().others(), needed - 1);
    if (draft == null || nodes.size() < needed - 1) {
      parts.fallback().accept(read);
      return;
    }
    Outcome outcome =
        new Outcome.Done(draft.result(), new Assurance.Replicas(needed, replicaCount));
    if (nodes.isEmpty()) {
      read.whenDone().accept(outcome);
      return;
    }
    long bytes = read.unreserved() ? SizeEstimate.of(draft.result()) : 0;
    if (bytes > QuorumReads.SMALL_BYTES && unreservedBytes > MAX_WAITING_BYTES) {
      parts.fallback().accept(read); // the partition refuses it with its size
      return;
    }
    unreservedBytes += bytes;
    Waiting waiting = new Waiting(read, outcome, bytes, nodes.size());
    DigestMessage.Digest digest =
        new DigestMessage.Digest(
            read.partition(), draft.quorum().epoch(), replicaCount, draft.keys(), draft.digest());
    if (gathered.isEmpty()) {
      tellSelf(new Flush()); // once the rest of the mailbox was handled
    }
    for (String node : nodes) {
      Batch batch =
          gathered.computeIfAbsent(node, _ -> new Batch(new ArrayList<>(), new ArrayList<>()));
      batch.reads().add(waiting);
      batch.digests().add(digest);
    }
  }

  private LocalReads.@Nullable Draft draft(Read read) {
    LocalReads.Draft draft =
        parts.partitions().get(read.partition()).draft((Operation.Read) read.request().operation());
    return draft == null || SizeEstimate.of(draft.result()) > parts.answerBytes() ? null : draft;
  }

  /** Prefers nodes that are asked anyway, and takes turns else. Leaves out late and sick ones. */
  private List<String> choose(List<String> from, int count) {
    List<String> chosen = new ArrayList<>(count);
    for (String node : from) {
      if (chosen.size() < count && gathered.containsKey(node)) {
        chosen.add(node);
      }
    }
    for (int i = 0; i < from.size() && chosen.size() < count; i++) {
      String node = from.get((int) ((last + i) % from.size()));
      boolean isSlow = lateAt.containsKey(node) || sick.contains(node);
      if (!chosen.contains(node) && !isSlow && addresses.containsKey(node)) {
        chosen.add(node);
      }
    }
    return chosen;
  }

  private void flush() {
    gathered.forEach((node, batch) -> {
      String address = addresses.get(node);
      if (address == null) { // it has left since
        batch.reads().forEach(this::readFromOthers);
        return;
      }
      sent.put(++last, new Sent(node, parts.clock().nanos(), batch.reads()));
      parts
          .transport()
          .accept(
              address, new DigestMessage.DigestRequest(parts.self().name(), last, batch.digests()));
    });
    gathered.clear();
    scheduleOnce(new Review(), QuorumReads.LATE);
  }

  private void answer(DigestMessage.DigestRequest request) {
    String address = addresses.get(request.from());
    if (address != null) {
      List<Boolean> same =
          request.digests().stream()
              .map(digest ->
                  digest.partition() < parts.partitions().size()
                      && parts
                          .rules()
                          .countsAsSame(parts.partitions().get(digest.partition()).hasSame(digest)))
              .toList();
      parts
          .transport()
          .accept(
              address,
              new DigestMessage.DigestResponse(parts.self().name(), request.number(), same));
    }
  }

  private void answered(DigestMessage.DigestResponse answer) {
    Sent question = sent.remove(answer.number());
    if (question == null) {
      return; // it comes late
    }
    for (int i = 0; i < question.reads().size(); i++) {
      Waiting waiting = question.reads().get(i);
      if (i >= answer.same().size() || !answer.same().get(i)) {
        readFromOthers(waiting);
      } else if (--waiting.missing == 0) {
        unreservedBytes -= waiting.unreservedBytes;
        waiting.read.whenDone().accept(waiting.outcome);
      }
    }
  }

  private void readFromOthers(Waiting waiting) {
    if (waiting.missing > 0) {
      waiting.missing = 0; // and less with each further answer
      unreservedBytes -= waiting.unreservedBytes;
      parts.fallback().accept(waiting.read);
    }
  }

  private void review() {
    long now = parts.clock().nanos();
    lateAt.values().removeIf(at -> now - at >= AVOIDED_NANOS);
    List<Sent> late = new ArrayList<>();
    sent.values().removeIf(each -> now - each.at() >= QuorumReads.LATE.toNanos() && late.add(each));
    for (Sent question : late) {
      lateAt.put(question.node(), now);
      question.reads().forEach(this::readFromOthers);
    }
    if (!sent.isEmpty() || !lateAt.isEmpty()) {
      scheduleOnce(new Review(), QuorumReads.LATE);
    }
  }
}
