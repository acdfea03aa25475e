package dev.memdi.resharding.copy;

import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.RetirementHook.LockPoint;
import dev.memdi.api.resharding.RetirementResult;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.resharding.copy.CopyAttempt.SwitchResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One try to switch, on the leader of old shard 0. All copiers run their {@link LastRound} twice:
 * as a rehearsal, and then under the locks. So a dead copier, a lagging replica or a wrong clock
 * pauses no client, and little is left to sync during the pause.
 */
final class SwitchRun {
  /** Covers the rehearsal, the coordinator's earlier batches, and the retirement. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Duration REHEARSAL = Duration.ofSeconds(3);

  /** The part of a pause that is reserved for the locks and the commit. */
  private static final Duration RESERVE = Duration.ofMillis(300);

  /** The time that a copier has to report why its round has timed out. */
  private static final Duration GRACE = Duration.ofMillis(100);

  private final LocalGeneration from;
  private final ShardGeneration to;
  private final List<NodeId> copiers;
  private final Duration maxPause;
  private final CopyWorker worker;
  private final CopyMessenger messenger;
  private String declined = "";

  SwitchRun(
      LocalGeneration from,
      ShardGeneration to,
      List<NodeId> copiers,
      Duration maxPause,
      CopyWorker worker,
      CopyMessenger messenger) {
    this.from = from;
    this.to = to;
    this.copiers = copiers;
    this.maxPause = maxPause;
    this.worker = worker;
    this.messenger = messenger;
  }

  void start(Consumer<SwitchResult> whenDone) {
    finishAll(
        List.of(),
        REHEARSAL,
        problem ->
            problem.map(SwitchResult::failed).ifPresentOrElse(whenDone, () -> retire(whenDone)));
  }

  private void retire(Consumer<SwitchResult> whenDone) {
    long startedAt = worker.millis();
    from.coordinator()
        .accept(
            new CoordinatorActor.Retire(
                to,
                maxPause,
                (locks, ready) -> worker.execute(() -> locked(locks, ready)),
                result -> worker.execute(() -> whenDone.accept(resultOf(result, startedAt)))));
  }

  private void locked(List<LockPoint> locks, Consumer<Boolean> ready) {
    finishAll(
        locks,
        maxPause.minus(RESERVE),
        problem -> {
          declined = problem.orElse("");
          ready.accept(problem.isEmpty());
        });
  }

  /** Ends at the first problem, or when all copiers have succeeded. */
  private void finishAll(
      List<LockPoint> locks, Duration timeout, Consumer<Optional<String>> whenDone) {
    TaskScope all = new TaskScope(worker, whenDone);
    int[] open = {copiers.size()};
    for (int source = 0; source < copiers.size(); source++) {
      NodeId node = copiers.get(source);
      long call =
          messenger.expect(
              node,
              timeout.plus(GRACE),
              result -> {
                result.problem().ifPresent(all::fail);
                if (--open[0] == 0) {
                  all.end();
                }
              });
      messenger.send(node, to, new CopyMessage.Finish(call, source, locks, timeout));
    }
  }

  private SwitchResult resultOf(RetirementResult result, long startedAt) {
    return new SwitchResult(
        Duration.ofMillis(worker.millis() - startedAt),
        switch (result) {
          case RETIRED -> Optional.empty();
          case DECLINED -> Optional.of(declined);
          case CANCELLED -> Optional.of("the resharding was cancelled");
          case FROZEN -> Optional.of("the keyspace is frozen or paused");
          case TIMED_OUT -> Optional.of("the shards were not locked and copied in time");
          case NOT_LEADER -> Optional.of("the leader of the first shard has changed");
        });
  }
}
