package dev.memdi.sim;

import dev.memdi.api.Ack;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.Sickness;
import dev.memdi.api.ViewNodes;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.replication.TreeKeyTable;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.PartitionTransport;
import dev.memdi.leaderless.message.UnansweredWrites;
import dev.memdi.linearizability.ClientHistory;
import dev.memdi.linearizability.HistoryRecorder;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Three simulated nodes with a partition, whose clients make conditional writes at all of them. */
final class SequencedCluster implements AutoCloseable {
  private static final Duration TROUBLE = Duration.ofSeconds(30);
  static final List<Key> KEYS = List.of(Key.utf8("a"), Key.utf8("b"));
  private static final PartitionPlan PLAN =
      new PartitionPlan("locks", 0, 1, 3, LeaderlessKeyspace.EVERYWHERE, Siblings.HIDDEN, false);

  /** One incarnation of a node. */
  private record Life(NodeId id, ActorRef<PartitionCommand> partition) {}

  /** How the nodes begin. */
  record Setup(LeaderlessDisks disks, boolean isSequencerOnDisk) {
    static final Setup USUAL = new Setup(LeaderlessDisks.NONE, true);
  }

  private final World world;
  private final LeaderlessDisks disks;
  private final LeaderlessRules rules;
  private final RandomGenerator random;
  private final SimSequencer sequencer;
  private final HistoryRecorder recorder;
  private final Map<String, Life> running = new TreeMap<>();
  private final Map<String, PartitionState> states = new TreeMap<>();
  private final ConditionDraws draws;
  private BiConsumer<PartitionMessage, Runnable> sending = (_, send) -> send.run();
  private boolean hasLargeMessages;
  private boolean inTrouble;
  private int done;

  SequencedCluster(long seed, LeaderlessRules rules) {
    this(seed, rules, Setup.USUAL);
  }

  SequencedCluster(long seed, LeaderlessRules rules, Setup setup) {
    this.world = new World(seed);
    this.disks = setup.disks();
    this.rules = rules;
    this.random = world.random().split();
    this.draws = new ConditionDraws(random);
    this.sequencer = new SimSequencer(world, setup.isSequencerOnDisk());
    this.recorder = HistoryRecorder.plain(world::nanos);
    for (int i = 1; i <= 3; i++) {
      SimNode machine = world.addNode("n" + i);
      machine.onKill(() -> {
        running.remove(machine.name());
        states.remove(machine.name());
      });
      start(machine);
    }
  }

  /** Lets a test decide when each message is sent, if at all. */
  void sendBy(BiConsumer<PartitionMessage, Runnable> transport) {
    sending = transport;
  }

  /** Kills all nodes at once, and starts these again. */
  void restartAll(List<SimNode> again) {
    world.nodes().forEach(SimNode::kill);
    world.network().heal();
    sequencer.restart();
    again.forEach(this::start);
    world.run(Duration.ofSeconds(5));
  }

  void start(SimNode machine) {
    NodeId id = new NodeId(machine.name(), random.nextLong());
    machine.start(
        Behaviors.<PartitionCommand>setup(context -> {
          PartitionTransport transport = transport(new ActorLocator(context.getSystem()));
          ActorRef<PartitionCommand> partition =
              context.spawn(
                  disks.partition(
                      new PartitionParts(
                          id,
                          PLAN,
                          new SimClock(machine),
                          new TreeKeyTable(),
                          rules,
                          () -> Room.FREE,
                          1 << 20,
                          () -> 700_000,
                          transport,
                          new UnansweredWrites(PLAN.partitions(), Long.MAX_VALUE),
                          (_, _) -> {},
                          sequencer.from(machine),
                          new PartitionListener() {
                            @Override
                            public void stepped(PartitionState state) {
                              states.put(machine.name(), state);
                            }
                          })),
                  PLAN.actorName());
          running.put(machine.name(), new Life(id, partition));
          spread();
          return Behaviors.receiveMessage(message -> Behaviors.same());
        }),
        LeaderlessDisks.PEKKO);
  }

  private PartitionTransport transport(ActorLocator locator) {
    return new PartitionTransport() {
      @Override
      public void send(String address, PartitionMessage message) {
        String path = "/user/" + PLAN.actorName();
        sending.accept(
            message, () -> locator.<PartitionMessage>actorAt(address, path).tell(message));
      }

      @Override
      public boolean isSending(String address) {
        return hasLargeMessages;
      }
    };
  }

  /** Sets whether large messages of other actors are on their way between all nodes. */
  void hasLargeMessages(boolean now) {
    hasLargeMessages = now;
  }

  /** Stops a node as SIGTERM does. */
  void shutDown(SimNode node) {
    running.get(node.name()).partition().tell(new PartitionLogMessage.Shutdown(() -> {}));
    world.run(Duration.ofMillis(100));
    node.kill();
  }

  private void spread() {
    spread(Map.of());
  }

  /** Sends all nodes a view with these verdicts. */
  void spread(Map<String, Sickness> sick) {
    ClusterView view =
        new ClusterView(
            world.nodes().stream()
                .map(node ->
                    ViewNodes.of(
                        running.containsKey(node.name())
                            ? running.get(node.name()).id()
                            : new NodeId(node.name(), 1),
                        node.address().host().get() + ":" + node.address().port().get(),
                        true,
                        false))
                .toList());
    running
        .values()
        .forEach(incarnation ->
            incarnation.partition().tell(new Partition.ViewChanged(view.withSick(sick))));
  }

  /** Runs clients while nodes stop and are cut off, one after the other. */
  ClientHistory run() {
    run(() -> IntStream.range(0, 6).forEach(this::next));
    return history();
  }

  /** Runs other clients. */
  void run(Runnable clients) {
    world.network().profile(LinkProfile.LAN.withLoss(0.15).withReordering());
    world.run(Duration.ofSeconds(1));
    sequencer.whenDecided(node -> {
      if (random.nextInt(30) == 0) {
        stop(node); // no other node knows the decision
      }
    });
    clients.run();
    trouble();
    world.run(TROUBLE);
    world.network().heal();
    sequencer.heal();
    world.run(Duration.ofSeconds(10));
  }

  World world() {
    return world;
  }

  SimSequencer sequencer() {
    return sequencer;
  }

  ClientHistory history() {
    return recorder.history();
  }

  /** Sends a request to some node. It may never be answered. */
  void submit(Operation operation, Ack ack, Consumer<Outcome> whenDone) {
    Request request = new Request(operation, ack, Consistency.ONE, Duration.ofSeconds(2));
    anyPartition().tell(new Partition.Submit(request, whenDone, false));
  }

  /** Asks some node, which asks a quorum. */
  void read(Operation.Read read, Consumer<Outcome> whenDone) {
    Request request = new Request(read, Ack.ONE, Consistency.QUORUM, Duration.ofSeconds(2));
    anyPartition().tell(new Partition.Submit(request, whenDone, false));
  }

  void submit(SimNode node, Request request, Consumer<Outcome> whenDone) {
    running.get(node.name()).partition().tell(new Partition.Submit(request, whenDone, false));
  }

  /** Sends a request to this node. */
  void submit(SimNode node, Operation operation, Ack ack, Consumer<Outcome> whenDone) {
    submit(node, new Request(operation, ack, Consistency.ONE, Duration.ofSeconds(2)), whenDone);
  }

  /** Sends a request to this node, and lets time pass until it is answered. */
  Outcome ask(SimNode node, Operation operation, Ack ack) {
    List<Outcome> outcomes = new ArrayList<>();
    submit(node, operation, ack, outcomes::add);
    world.runUntil(() -> !outcomes.isEmpty(), Duration.ofSeconds(5));
    return outcomes.getFirst();
  }

  private ActorRef<PartitionCommand> anyPartition() {
    List<Life> nodes = List.copyOf(running.values());
    return nodes.get(random.nextInt(nodes.size())).partition();
  }

  private void trouble() {
    world.schedule(
        Duration.ofMillis(1_000 + random.nextInt(3_000)),
        () -> {
          SimNode node = world.nodes().get(random.nextInt(3));
          if (random.nextBoolean()) {
            stop(node);
          } else if (!inTrouble) {
            inTrouble = true;
            world.network().split(Set.of(node));
            sequencer.cutOff(node.name());
            world.schedule(
                Duration.ofMillis(200 + random.nextInt(4_000)),
                () -> {
                  world.network().heal();
                  sequencer.heal();
                  settle();
                });
          }
          trouble();
        });
  }

  /** A replica that has forgotten everything needs the others, so there is one at a time. */
  void stop(SimNode node) {
    if (!inTrouble) {
      inTrouble = true;
      world.schedule(
          Duration.ZERO,
          () -> {
            node.kill();
            world.schedule(
                Duration.ofMillis(200 + random.nextInt(2_000)),
                () -> {
                  start(node);
                  settle();
                });
          });
    }
  }

  private void settle() {
    world.schedule(
        Duration.ofMillis(500),
        () -> {
          boolean areInSync =
              states.size() == 3
                  && states.values().stream().map(PartitionState::versionVector).distinct().count()
                      == 1;
          if (areInSync) {
            inTrouble = false;
          } else {
            settle();
          }
        });
  }

  private void next(int client) {
    world.schedule(
        Duration.ofMillis(random.nextInt(50)),
        () -> {
          if (world.nanos() < TROUBLE.toNanos()) {
            submit(client);
          }
        });
  }

  private void submit(int client) {
    Key key = KEYS.get(random.nextInt(KEYS.size()));
    Request request =
        new Request(
            draws.next(key),
            random.nextInt(3) == 0 ? Ack.QUORUM : Ack.ONE,
            Consistency.LINEARIZABLE,
            Duration.ofMillis(500 + random.nextInt(1_500)));
    int[] answers = {0};
    var whenDone =
        recorder.around(
            client,
            request,
            outcome -> {
              answers[0]++;
              if (outcome instanceof Outcome.Done(Result result, var assurance)) {
                done++;
                if (result instanceof Result.Written written) {
                  draws.wrote(key, written.revision());
                }
              }
              next(client);
            });
    anyPartition().tell(new Partition.Submit(request, whenDone, false));
    int incarnation = client + 100;
    world.schedule(
        Duration.ofSeconds(4),
        () -> {
          if (answers[0] == 0) { // its node has stopped
            next(incarnation);
          }
        });
  }

  void submit(SimNode node, int client, Operation operation) {
    Request request = new Request(operation, Ack.ONE, Consistency.ONE, Duration.ofSeconds(2));
    var whenDone = recorder.around(client, request, outcome -> done++);
    running.get(node.name()).partition().tell(new Partition.Submit(request, whenDone, false));
  }

  /** How many requests were executed. */
  int done() {
    return done;
  }

  @Override
  public void close() {
    world.close();
  }
}
