package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.Lock;
import dev.memdi.api.jdk.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The lease {@code memdi-lease}, for singletons, sharding and the split brain resolver. It is a
 * {@link Lock} that expires after {@code heartbeat-timeout}. Its holder learns of a loss before
 * another one can acquire it.
 */
public final class MemdiLease extends Lease {
  private final LeaseSettings settings;
  private final KeyspaceConnection connection;
  private final Executor blocking;
  private volatile @Nullable Lock lock;
  private volatile Consumer<Optional<Throwable>> whenLost = cause -> {};
  private CompletionStage<?> last = CompletableFuture.completedStage(true); // guarded by this

  /** Pekko calls this. */
  public MemdiLease(LeaseSettings settings, ExtendedActorSystem classic) {
    ActorSystem<Void> system = Adapter.toTyped(classic);
    this.settings = settings;
    this.connection = new KeyspaceConnection(system, settings.leaseConfig());
    this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    if (connection.isEmbedded() && settings.leaseName().equals(nameForSplitBrains(system))) {
      throw new ConfigurationException(
          "the lease of the split brain resolver must come from another cluster than the one that"
              + " splits: set memdi-lease.url = \"memdi://HOST:PORT\"");
    }
  }

  private static String nameForSplitBrains(ActorSystem<?> system) {
    Config config = system.settings().config();
    String chosen =
        config.getString("pekko.cluster.split-brain-resolver.lease-majority.lease-name");
    return chosen.isBlank() ? system.name() + "-pekko-sbr" : chosen.strip();
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    return acquire(cause -> {});
  }

  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> callback) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    var unusedStage =
        inTurn(() -> take(callback, answer))
            .exceptionally(failure -> answer.completeExceptionally(Failures.causeOf(failure)));
    Duration timeout = settings.timeoutSettings().getOperationTimeout();
    return connection.onDispatcher(answer.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS));
  }

  private CompletionStage<Boolean> take(
      Consumer<Optional<Throwable>> callback, CompletableFuture<Boolean> answer) {
    if (checkLease()) {
      whenLost = callback;
      return CompletableFuture.completedStage(answer.complete(true));
    }
    String key = connection.keys.lease(settings.leaseName()).utf8();
    Duration ttl = settings.timeoutSettings().getHeartbeatTimeout();
    return connection
        .store()
        .thenApplyAsync(
            store -> {
              Lock taken = store.texts().tryLock(key, ttl, settings.ownerName()).orElse(null);
              lock = taken;
              whenLost = callback;
              if (!answer.complete(taken != null)) {
                return giveUp(); // after the timeout, nobody would know of it
              }
              if (taken != null) {
                taken.onLoss(() -> lost(taken));
              }
              return taken != null;
            },
            blocking);
  }

  private void lost(Lock which) {
    Consumer<Optional<Throwable>> callback = whenLost;
    if (which.equals(lock)) {
      var reason = new LeaseException("lease %s was not renewed".formatted(settings.leaseName()));
      connection.executor.execute(() -> callback.accept(Optional.of(reason)));
    }
  }

  @Override
  public CompletionStage<Boolean> release() {
    return connection.onDispatcher(
        inTurn(() -> CompletableFuture.supplyAsync(this::giveUp, blocking)));
  }

  private boolean giveUp() {
    Lock held = lock;
    lock = null;
    if (held != null) {
      held.close();
    }
    return true;
  }

  @Override
  public boolean checkLease() {
    Lock held = lock;
    return held != null && held.isHeld();
  }

  /** The {@linkplain Lock#fence fencing token}, while the lease is held. */
  public OptionalLong fence() {
    Lock held = lock;
    return held != null && held.isHeld() ? OptionalLong.of(held.fence()) : OptionalLong.empty();
  }

  private synchronized CompletionStage<Boolean> inTurn(Supplier<CompletionStage<Boolean>> step) {
    CompletionStage<Boolean> next =
        last.handle((result, failure) -> true).thenCompose(ended -> step.get());
    last = next;
    return next;
  }
}
