package dev.memdi.resharding.copy;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sends idempotent operations to the shards of one generation, and retries them during outages. If
 * that does not help, the scope fails.
 */
record ShardCalls(Router router, TaskScope scope) {
  /** It doubles with each late failure, since a crowd may delay every request for longer. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RETRY_DELAY = Duration.ofMillis(50);
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);
  private static final List<Refusal> NO_CAPACITY =
      List.of(Refusal.Busy.FULL, Refusal.Busy.DISK_FULL, Refusal.Busy.QUOTA);

  /**
   * A large load gets the time that a slow network needs, so that no retry doubles it in the heap.
   */
  private static final long MIN_BYTES_PER_MILLI = 1000;

  void send(int shard, Operation operation, Consumer<ShardStatus> whenDone) {
    Duration timeout = TIMEOUT.plusMillis(OperationSize.of(operation) / MIN_BYTES_PER_MILLI);
    submit(
        shard,
        Router.ownRequest(operation, timeout),
        scope.millis() + MAX_OUTAGE.toMillis(),
        whenDone);
  }

  void sendToAll(
      Collection<Integer> shards,
      Operation operation,
      Consumer<Map<Integer, ShardStatus>> whenDone) {
    Map<Integer, ShardStatus> answers = new TreeMap<>();
    for (int shard : shards) {
      send(
          shard,
          operation,
          status -> {
            answers.put(shard, status);
            if (answers.size() == shards.size()) {
              whenDone.accept(answers);
            }
          });
    }
  }

  String nameOf(int shard) {
    return Keyspaces.nameOf(router.keyspace().first() + shard);
  }

  private void submit(int shard, Request request, long deadline, Consumer<ShardStatus> whenDone) {
    long sentAt = scope.millis();
    router.submit(
        shard,
        request,
        outcome ->
            scope.execute(() -> {
              Refusal refusal = outcome instanceof Outcome.Refused(Refusal why) ? why : null;
              if (outcome instanceof Outcome.Done) {
                whenDone.accept(ShardStatus.in(outcome).orElseThrow());
              } else if (refusal != null && !isTemporary(refusal)) {
                scope.fail(
                    "%s has refused the copy: %s".formatted(nameOf(shard), refusal.message()));
              } else if (scope.millis() > deadline) {
                scope.fail(
                    "%s was unavailable for %d s".formatted(nameOf(shard), MAX_OUTAGE.toSeconds()));
              } else {
                boolean isLate = scope.millis() - sentAt > request.timeout().toMillis() / 2;
                Request next = request.within(request.timeout().multipliedBy(isLate ? 2 : 1));
                scope.schedule(RETRY_DELAY, () -> submit(shard, next, deadline, whenDone));
              }
            }));
  }

  private static boolean isTemporary(Refusal refusal) {
    return refusal instanceof Refusal.Unavailable
        || (refusal instanceof Refusal.Busy && !NO_CAPACITY.contains(refusal));
  }
}
