package dev.memdi.raft;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.ViewNodes;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A replica whose peers, edge and listener are one probe, so that the test sees all its messages in
 * their order. Its actors are real, except for the store.
 */
final class LoneReplica {
  static final String LOG = "memdi/a/default/0";
  private static final long PATIENCE_NANOS = 60_000_000_000L;
  private static final Duration ANNOUNCE_INTERVAL = Duration.ofMillis(200);

  /** The events of the listener. */
  record Suspended(Throwable cause) {}

  record Failed(Throwable cause) {}

  /** Whether, and where, its damaged log is kept. */
  record Aside(Optional<String> place) {}

  final ActorRef<ShardReplica.Command> ref;

  /** Everything that it has said to anyone, in order. */
  final List<Object> said = new ArrayList<>();

  private final ActorTestKit kit;
  private final ManualTime time;
  private final TestProbe<Object> all;
  private volatile boolean holds;
  private final CountDownLatch held = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private final CountDownLatch campaigned = new CountDownLatch(1);
  private volatile boolean unborn;

  LoneReplica(ActorTestKit kit, Optional<DurableLog.Plugins> log) {
    this.kit = kit;
    this.time = ManualTime.get(kit.system());
    this.all = kit.createTestProbe();
    // peers are not there: what is sent to them ends as a dead letter
    kit.system()
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(all.getRef()), DeadLetter.class);
    ReplicaEnvironment environment =
        Stage.environment(
            kit.system(),
            new Stage.HandClock(),
            1,
            Stage.raft(),
            new Listener(),
            log,
            Stage.noGroups());
    ref =
        kit.spawn(
            ShardReplica.create(
                environment,
                0,
                (shard, proposer, publishedTable) -> store(),
                new DirectReads(new Stage.HandClock()),
                all.getRef()::tell));
  }

  private final class Listener implements ReplicaListener {
    @Override
    public void stepped(int shard, RaftCore before, Input input, StepResult step) {
      unborn = false;
      if (input instanceof Input.BeginTerm) {
        campaigned.countDown();
      }
      if (holds && input instanceof Input.BeginTerm) {
        held.countDown();
        awaitLatch(released);
      }
    }

    @Override
    public void blank(int shard) {
      unborn = true;
    }

    @Override
    public void suspended(int shard, Throwable cause) {
      all.getRef().tell(new Suspended(cause));
    }

    @Override
    public void quarantined(int shard, Optional<String> place) {
      all.getRef().tell(new Aside(place));
    }

    @Override
    public void failed(int shard, Throwable cause) {
      all.getRef().tell(new Failed(cause));
    }
  }

  private Behavior<Store.Command> store() {
    return Behaviors.receiveMessage(command -> {
      if (command instanceof Store.ReadChanges read) {
        read.replyTo().tell(new Changes(0, read.from(), read.from(), false, List.of()));
      }
      return Behaviors.same();
    });
  }

  /** Whether its listener takes it for one that holds nothing. */
  boolean isKnownToBeUnborn() {
    return unborn;
  }

  /** Has its replicator begin a term, and returns when it is in the middle of that step. */
  void holdReplicatorInNewTerm(boolean transfer) {
    holds = true;
    replicator().tell(new Replicator.BeginTerm(0, transfer));
    awaitLatch(held);
  }

  /** Returns when it has tried to begin a term. No time passes for it meanwhile. */
  void awaitCampaign() {
    awaitLatch(campaigned);
  }

  void letReplicatorGo() {
    released.countDown();
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      if (!latch.await(PATIENCE_NANOS, TimeUnit.NANOSECONDS)) {
        throw new AssertionError("the replicator took no such step");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  void stop() {
    letReplicatorGo();
    kit.stop(ref);
    all.stop();
  }

  void expectEnd() {
    all.expectTerminated(ref);
  }

  /** Stops another of its family than the store, as a failure would; returns once that is known. */
  void failActors() {
    Adapter.toClassic(child("heartbeats-1")).tell(PoisonPill.getInstance(), null);
    Object next = all.receiveMessage();
    while (!(next instanceof Failed)) {
      said.add(next);
      next = all.receiveMessage();
    }
  }

  /** The replicator of its family, as long as it has this one. */
  ActorRef<Replicator.Command> replicator() {
    return child("replicator");
  }

  private <T> ActorRef<T> child(String name) {
    return ActorRefResolver.get(kit.system()).resolveActorRef(ref.path() + "/" + name);
  }

  /** The recipient of answers. */
  <T> ActorRef<T> anyone() {
    return all.getRef().narrow();
  }

  /** The messages that the replica has sent once its mailbox is empty. */
  List<Object> tell(ShardReplica.Command... commands) {
    for (ShardReplica.Command command : commands) {
      ref.tell(command);
    }
    List<Object> heard = new ArrayList<>();
    ref.tell(new ShardReplica.ReadChanges(Bytes.EMPTY, 0, anyone()));
    Object next = all.receiveMessage();
    while (!isAnswer(next)) {
      if (!(next instanceof DeadLetter letter)) {
        heard.add(next);
      } else if (letter.message() instanceof RemoteMessage message) {
        heard.add(message);
      }
      next = all.receiveMessage();
    }
    said.addAll(heard);
    return heard;
  }

  /** One that has stopped, or whose store has, answers nothing, which is an answer. */
  private static boolean isAnswer(Object message) {
    return message instanceof Changes
        || (message instanceof DeadLetter letter
            && (letter.message() instanceof ShardReplica.ReadChanges
                || letter.message() instanceof Store.ReadChanges));
  }

  void pass(Duration duration) {
    time.timePasses(duration);
  }

  /** Runs until the replica sends this, while time stands still or passes in such steps. */
  Object await(Predicate<Object> what, Duration step, ShardReplica.Command... asking) {
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < PATIENCE_NANOS) {
      Optional<Object> found = tell(asking).stream().filter(what).findFirst();
      if (found.isPresent()) {
        return found.get();
      }
      if (step.isPositive()) {
        pass(step);
      }
    }
    throw new AssertionError("not said; but this was: " + said);
  }

  <T> T await(Class<T> type) {
    return type.cast(await(type::isInstance, Duration.ZERO));
  }

  /** Continues until it is blank, with its log read, if it has one; avoids a proposal. */
  void awaitBlank() {
    tell(view(Stage.SELF, Stage.OTHER));
    await(
        said ->
            said instanceof ShardReplica.BootstrapMessage about
                && about.message() instanceof ShardBootstrap.Message.Blank,
        ANNOUNCE_INTERVAL);
  }

  /** Continues until it holds the shard; time passes in such steps meanwhile. */
  ShardBootstrap.InitialVoters awaitCreated(Duration step) {
    Object bootstrapped =
        await(
            said ->
                said instanceof ShardReplica.BootstrapMessage about
                    && about.message() instanceof ShardBootstrap.Message.Exists,
            step,
            hears(new ShardBootstrap.Message.Blank(Stage.OTHER)));
    return ((ShardBootstrap.Message.Exists)
            ((ShardReplica.BootstrapMessage) bootstrapped).message())
        .initialVoters();
  }

  static ShardReplica.ViewChanged view(Peer... peers) {
    return new ShardReplica.ViewChanged(
        new ClusterView(
            Stream.of(peers)
                .map(peer -> ViewNodes.of(peer.id(), peer.address(), true, false))
                .toList()),
        new TreeSet<>());
  }

  /** A bootstrap message for this incarnation of the node. */
  static ShardReplica.BootstrapMessage hears(ShardBootstrap.Message message) {
    return new ShardReplica.BootstrapMessage(Stage.SELF.id(), message);
  }

  static ShardReplica.BootstrapMessage preVote(
      long round, ShardBootstrap.InitialVoters initialVoters) {
    return hears(new ShardBootstrap.Message.Prepare(ballot(round), initialVoters, Stage.OTHER));
  }

  static ShardReplica.BootstrapMessage declare(
      long round, ShardBootstrap.InitialVoters initialVoters) {
    return hears(new ShardBootstrap.Message.Declare(ballot(round), initialVoters));
  }

  static ShardBootstrap.Ballot ballot(long round) {
    return new ShardBootstrap.Ballot(round, Stage.OTHER.id());
  }

  /** The bootstrap messages that were sent. */
  static List<ShardBootstrap.Message> bootstraps(List<Object> said) {
    return LoneReplicator.only(ShardReplica.BootstrapMessage.class, said).stream()
        .map(ShardReplica.BootstrapMessage::message)
        .toList();
  }
}
