package dev.memdi.node.partition;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.config.RequestDefaults;
import dev.memdi.leaderless.conditional.Sequencer;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The sequencer as the internal keyspace {@code .referee}. The first conditional write creates it,
 * as an operator would, and it is never dropped.
 */
final class SequencerKeyspace implements Sequencer {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final ActorSystem<?> system;
  private final Keyspaces configured;
  private final BooleanSupplier hasJoined;
  private final SecureRandom random = new SecureRandom();
  private final AtomicBoolean creating = new AtomicBoolean();
  private volatile Optional<ClusterAdministration> administration = Optional.empty();
  private volatile Supplier<Optional<Router>> router = Optional::empty;

  /**
   * @param hasJoined whether this node is in its cluster
   */
  SequencerKeyspace(ActorSystem<?> system, Keyspaces configured, BooleanSupplier hasJoined) {
    this.system = system;
    this.configured = configured;
    this.hasJoined = hasJoined;
  }

  /**
   * Lets the keyspace be created, once this node has a catalog.
   *
   * @param created empty while this node does not know the keyspace
   */
  void createWith(ClusterAdministration administrator, Supplier<Optional<Router>> created) {
    router = created;
    administration = Optional.of(administrator);
  }

  @Override
  public void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    Optional<Router> present = router.get();
    if (present.isPresent()) {
      Request request = Router.ownRequest(operation, timeout);
      present.get().submit(new Submission(request, whenDone).with(Pacing.EXEMPT));
    } else if (timeout.compareTo(PAUSE) < 0) {
      whenDone.accept(
          new Outcome.Refused(
              new Refusal.Unavailable(
                  "the keyspace that decides on conditions can't be created: a majority of the nodes"
                      + " has to be there")));
    } else {
      create();
      var _ =
          system
              .scheduler()
              .scheduleOnce(
                  PAUSE,
                  () -> submit(operation, timeout.minus(PAUSE), whenDone),
                  system.executionContext());
    }
  }

  @Override
  public boolean isOnDisk() {
    return configured.referee().isOnDisk();
  }

  @Override
  public Bytes random(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  /**
   * Deletes what it has for a dropped keyspace. Each node does that when it has dropped its part,
   * so the last one leaves nothing.
   */
  void forget(List<Key> decisions) {
    List<Operation.Change> deletions =
        decisions.stream()
            .<Operation.Change>map(key -> new Operation.Delete(key, Condition.ALWAYS))
            .toList();
    router
        .get()
        .ifPresent(present ->
            present.submit(
                Router.ownRequest(
                    new Operation.Batch(List.of(), deletions), RequestDefaults.MAX_TIMEOUT),
                _ -> {}));
  }

  /** Does nothing if another node has created it. */
  private void create() {
    if (hasJoined.getAsBoolean()
        && administration.isPresent()
        && creating.compareAndSet(false, true)) {
      administration
          .get()
          .execute(new AdminCommand.CreateKeyspace(configured.referee()))
          .whenComplete((verdict, failure) -> creating.set(false));
    }
  }
}
