package dev.memdi.resharding.copy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.raft.DirectReads;
import dev.memdi.raft.environment.MovePace;
import dev.memdi.resharding.copy.CopyAttempt.SwitchResult;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * A node's part in the copies of all reshardings: its attempts, copiers and switches. Thread-safe.
 */
public final class CopyService {
  /**
   * What the copiers of a node share.
   *
   * @param changeBytes the heap for the changed rows of one round, in all old shards of a keyspace
   * @param holdsRow whether the heap can hold the copies of a row of that size
   */
  public record Setup(
      MovePace pace, LongSupplier changeBytes, LongPredicate holdsRow, ReshardingRules rules) {}

  /** This node's copiers of one attempt, by their old shards. */
  private static final class Copiers {
    final SortedMap<Integer, Copier> bySource = new TreeMap<>();
    boolean polled = true;
  }

  private final CopyWorker worker;
  private final CopyMessenger messenger;
  private final Setup setup;
  private final Map<ShardGeneration, LocalGeneration> generations = new HashMap<>();
  private final Map<ShardGeneration, CopyAttempt> attempts = new LinkedHashMap<>();
  private final Map<ShardGeneration, Copiers> copiers = new HashMap<>();

  /** By the number of the old shard. They outlast its attempts. */
  private final Map<Integer, DeadlineShift> shifts = new HashMap<>();

  private CopyService(CopyWorker worker, Peers peers, Setup setup) {
    this.worker = worker;
    this.messenger = new CopyMessenger(peers, worker);
    this.setup = setup;
  }

  /** Creates the service with its actor, and registers it with the peers. */
  public static CopyService spawn(ActorContext<?> parent, Peers peers, Clock clock, Setup setup) {
    return create(CopyWorker.spawn(parent, clock), peers, setup);
  }

  static CopyService create(CopyWorker worker, Peers peers, Setup setup) {
    CopyService service = new CopyService(worker, peers, setup);
    peers.serve(
        PeerNote.Topic.RESHARDING_COPY,
        new Peers.StatefulService() {
          @Override
          public Bytes handle(NodeId sender, PeerNote note) {
            ShardGeneration to = CopyCodec.attemptOf(note);
            CopyMessage message = CopyCodec.decode(note);
            worker.execute(() -> service.receive(sender, to, message));
            return Bytes.EMPTY;
          }

          @Override
          public void forget(NodeId node) {
            worker.execute(() ->
                List.copyOf(service.attempts.values()).forEach(attempt -> attempt.nodeLeft(node)));
          }

          @Override
          public void greet(NodeId node) {}
        });
    return service;
  }

  /**
   * This node has started the shards of a generation.
   *
   * @param router does not forward to other generations
   * @param coordinator that of shard 0
   */
  public void started(
      Router router, List<DirectReads> replicas, ActorRef<CoordinatorActor.Command> coordinator) {
    started(
        new LocalGeneration(
            router,
            shard -> replicas.get(shard).table(),
            shard -> replicas.get(shard).leads(),
            coordinator::tell));
  }

  void started(LocalGeneration local) {
    worker.execute(() -> generations.put(local.generation(), local));
  }

  public void dropped(ShardGeneration generation) {
    worker.execute(() -> {
      generations.remove(generation);
      shifts.keySet().removeIf(generation::holds);
      stopCopiers(generation);
    });
  }

  /**
   * Makes the new shards loading, and starts the copiers. It waits for nodes that have not started
   * these shards yet. An attempt is never resumed, so call it at most once for each {@code to} in
   * the whole cluster.
   */
  public CopyAttempt start(ShardGeneration from, ShardGeneration to) {
    CopyAttempt attempt = new CopyAttempt(from, to, worker, messenger, () -> attempts.remove(to));
    worker.execute(() -> {
      attempts.put(to, attempt);
      attempt.poll();
    });
    return attempt;
  }

  private void receive(NodeId sender, ShardGeneration to, CopyMessage message) {
    switch (message) {
      case CopyMessage.Poll(ShardGeneration from) -> report(sender, from, to);
      case CopyMessage.Report report ->
          Optional.ofNullable(attempts.get(to))
              .ifPresent(attempt -> attempt.reported(sender, report));
      case CopyMessage.Start start -> startCopier(start, to);
      case CopyMessage.Stop _ -> stopCopiers(to);
      case CopyMessage.Switch request -> trySwitch(request, to, answer(sender, to, request.call()));
      case CopyMessage.Finish request -> finish(request, to, answer(sender, to, request.call()));
      case CopyMessage.Answer answer -> messenger.answered(answer.call(), answer.result());
    }
  }

  private Consumer<SwitchResult> answer(NodeId caller, ShardGeneration to, long call) {
    return result -> messenger.send(caller, to, new CopyMessage.Answer(call, result));
  }

  private void report(NodeId driver, ShardGeneration from, ShardGeneration to) {
    LocalGeneration old = generations.get(from);
    if (old != null && generations.containsKey(to)) {
      Copiers own = copiers.getOrDefault(to, new Copiers());
      own.polled = true;
      SortedMap<Integer, CopyAttempt.Progress> progress = new TreeMap<>();
      own.bySource.forEach((source, copier) -> progress.put(source, copier.review()));
      messenger.send(driver, to, new CopyMessage.Report(old.ledShards(), progress));
    }
  }

  private void startCopier(CopyMessage.Start start, ShardGeneration to) {
    LocalGeneration old = generations.get(start.from());
    LocalGeneration next = generations.get(to);
    if (old == null || next == null) {
      return;
    }
    Copiers own = copiers.computeIfAbsent(to, _ -> new Copiers());
    if (own.bySource.isEmpty()) {
      stopUnlessPolled(to);
    }
    if (!own.bySource.containsKey(start.source())) {
      DeadlineShift shift =
          shifts.computeIfAbsent(start.from().first() + start.source(), _ -> new DeadlineShift());
      Copier copier =
          new Copier(start.source(), old, next, worker, setup, shift, own.bySource.values());
      own.bySource.put(start.source(), copier);
      copier.start();
    }
  }

  /** Copiers must not outlive a driver that has died. */
  private void stopUnlessPolled(ShardGeneration to) {
    Copiers own = copiers.get(to);
    if (own != null && own.polled) {
      own.polled = false;
      worker.schedule(CopyAttempt.MAX_SILENCE, () -> stopUnlessPolled(to));
    } else {
      stopCopiers(to);
    }
  }

  private void stopCopiers(ShardGeneration to) {
    Copiers own = copiers.remove(to);
    if (own != null) {
      own.bySource.values().forEach(Copier::stop);
    }
  }

  private void trySwitch(
      CopyMessage.Switch request, ShardGeneration to, Consumer<SwitchResult> whenDone) {
    LocalGeneration from = generations.get(request.from());
    if (from == null) {
      whenDone.accept(SwitchResult.failed("the old shards were dropped"));
    } else {
      new SwitchRun(from, to, request.copiers(), request.maxPause(), worker, messenger)
          .start(whenDone);
    }
  }

  private void finish(
      CopyMessage.Finish request, ShardGeneration to, Consumer<SwitchResult> whenDone) {
    TaskScope scope =
        new TaskScope(worker, problem -> whenDone.accept(new SwitchResult(Duration.ZERO, problem)));
    Copier copier = copiers.getOrDefault(to, new Copiers()).bySource.get(request.source());
    if (copier == null) {
      scope.fail("the copy was stopped");
    } else {
      scope.run(() ->
          new LastRound(copier, setup.rules(), scope, request.timeout()).start(request.locks()));
    }
  }
}
