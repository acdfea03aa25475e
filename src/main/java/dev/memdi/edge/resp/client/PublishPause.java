package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Whether {@code CLIENT PAUSE} holds the messages of this node's clients. No shard sees a message,
 * so the node is told that a pause has begun. It then asks a shard until the pause has ended, and
 * so can't miss the end. Thread-safe.
 */
public final class PublishPause {
  /** How often the shard is asked, and the longest time until a waiting client looks again. */
  public static final Duration INTERVAL = Duration.ofMillis(100);

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(
          INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread);

  /** An answer about an earlier pause must not end a later one. */
  private final AtomicReference<@Nullable Watch> latest = new AtomicReference<>();

  private volatile @Nullable Routers routers;

  /** Called once, before clients connect. */
  public void askThrough(Routers ofNode) {
    routers = ofNode;
  }

  /** The shards of this keyspace have applied a pause. */
  public void begin(String keyspace, Duration timeout) {
    var question =
        Submission.of(new ControlRequest.QueryFreeze(), Consistency.LINEARIZABLE, timeout);
    Optional<Router> router = Optional.ofNullable(routers).flatMap(all -> all.named(keyspace));
    if (router.isPresent()) {
      Watch watch = new Watch(router.get(), question);
      latest.set(watch);
      watch.ask();
    }
  }

  public boolean isOn() {
    return latest.get() != null;
  }

  /** Whether this command of the client must wait. */
  public boolean holds(String command, Client client) {
    return isOn() && !client.router().keyspace().isLeaderless() && publishes(command, client);
  }

  /** Whether this command of the client sends messages, also those of its transaction. */
  public static boolean publishes(String command, Client client) {
    Transaction open = client.transaction().orElse(null);
    return open == null
        ? publishes(command)
        : command.equals("exec") && open.commands().stream().anyMatch(it -> publishes(it.name()));
  }

  public static boolean publishes(String command) {
    return command.equals("publish") || command.equals("spublish");
  }

  private final class Watch {
    private final Router router;
    private final Submission question;

    Watch(Router router, Submission question) {
      this.router = router;
      this.question = question;
    }

    void ask() {
      if (equals(latest.get())) {
        Router pinned = router.pinned();
        pinned.submit(question.inShard(0).onOutcome(outcome -> answered(pinned, outcome)));
      }
    }

    /** A shard that does not answer must not hold messages for ever. */
    private void answered(Router pinned, Outcome outcome) {
      switch (Freeze.stateIn(outcome).orElse(Freeze.State.OPEN)) {
        case WRITES_PAUSED, PAUSED -> LATER.execute(this::ask);
        case OPEN, FROZEN, PARTLY_FROZEN -> {
          if (outcome instanceof Outcome.Done) {
            endUnlessRetired(pinned);
          } else {
            latest.compareAndSet(this, null);
          }
        }
      }
    }

    /** A retired shard knows nothing of its successor's pause, and only a read reveals that. */
    private void endUnlessRetired(Router pinned) {
      Request read = question.request().of(new Operation.Names(Bytes.EMPTY, Optional.empty(), 1));
      pinned.submit(
          0,
          read,
          outcome -> {
            if (Retirement.successorIn(outcome).isPresent()) {
              ask();
            } else {
              latest.compareAndSet(this, null);
            }
          });
    }
  }
}
