package dev.memdi.edge.grpc.call;

import dev.memdi.access.Caller;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.GuardedAdministration;
import dev.memdi.api.Refusal;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.config.Limits;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.RequestDefaults;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Routers;
import dev.memdi.routing.guard.GuardedRouter;
import io.grpc.Deadline;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the handler of a call gets. Its routers and its administration check the caller's
 * permissions.
 *
 * @param loop the event loop of the call's connection
 * @param executor for work that would block an event loop, such as converting a large answer
 */
public record GrpcCall(
    Caller caller,
    Routers routers,
    ClusterAdministration administration,
    LiveSettings settings,
    MemoryAccount account,
    ScheduledExecutorService loop,
    Executor executor,
    @Nullable Deadline deadline) {
  private static final Duration MIN_PATIENCE = Duration.ofSeconds(5);
  private static final long MAX_MARGIN_MILLIS = 250;

  public Limits limits() {
    return settings.limits();
  }

  /** The router of a keyspace, or of the default keyspace if the name is empty. */
  public GuardedRouter router(String keyspace) {
    return (GuardedRouter)
        (keyspace.isEmpty()
            ? routers.byDefault()
            : routers
                .named(keyspace)
                .orElseThrow(() -> CallFailure.of(Refusal.Invalid.noKeyspace(keyspace))));
  }

  /**
   * The timeout of a request. It ends a little before the call's deadline, so that the client still
   * learns whether the request was refused.
   */
  public Duration timeout() {
    if (deadline == null) {
      return settings.get().requests().timeout();
    }
    long left = beforeTheEnd(deadline.timeRemaining(TimeUnit.MILLISECONDS));
    return Duration.ofMillis(Math.clamp(left, 1, RequestDefaults.MAX_TIMEOUT.toMillis()));
  }

  public boolean hasDeadline() {
    return deadline != null;
  }

  private static long beforeTheEnd(long millis) {
    return millis - Math.min(millis / 5, MAX_MARGIN_MILLIS);
  }

  /** How long an administrative answer may take. A short default timeout does not apply to it. */
  public Duration patience() {
    Duration timeout = timeout();
    return deadline == null && timeout.compareTo(MIN_PATIENCE) < 0 ? MIN_PATIENCE : timeout;
  }

  /** Waits for an answer that changes nothing. If it is late or fails, the call is UNAVAILABLE. */
  public <T> CompletionStage<T> query(CompletionStage<T> answer) {
    return await(answer, why -> CallFailure.refused(Status.Code.UNAVAILABLE, why));
  }

  /** Executes an operator's command. If its verdict is late, the outcome is unknown. */
  public CompletionStage<Verdict.Accepted> execute(AdminCommand command) {
    Duration within = Duration.ofMillis(beforeTheEnd(patience().toMillis()));
    return await(administration.within(within).execute(command), CallFailure::unknown)
        .thenApply(CallFailure::throwUnlessAccepted);
  }

  private <T> CompletionStage<T> await(
      CompletionStage<T> answer, Function<String, CallFailure> late) {
    long millis = patience().toMillis();
    return answer
        .thenApply(same -> same) // a copy, so that the timeout does not complete the original
        .toCompletableFuture()
        .orTimeout(millis, TimeUnit.MILLISECONDS)
        .exceptionally(failure -> {
          throw switch (Optional.ofNullable(failure.getCause()).orElse(failure)) {
            case CallFailure known -> known;
            case GuardedAdministration.DeniedException denied -> CallFailure.of(denied.refusal());
            case TimeoutException _ ->
                late.apply("the cluster did not answer within " + millis + "ms");
            case Throwable other -> late.apply("the cluster did not answer: " + other.getMessage());
          };
        });
  }
}
