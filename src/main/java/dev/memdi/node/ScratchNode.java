package dev.memdi.node;

import com.typesafe.config.Config;
import dev.memdi.access.Access;
import dev.memdi.admin.AdministratorClient;
import dev.memdi.admin.MembershipActions;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.rebuild.GenerationRules;
import dev.memdi.cluster.NodeRole;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.DirectTransport;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.resp.RespEdge;
import dev.memdi.link.LoopExecutor;
import dev.memdi.metrics.StatusBoard;
import dev.memdi.node.logging.LogSilence;
import dev.memdi.node.parts.KeyspaceEngines;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.parts.SystemClock;
import dev.memdi.node.readiness.ReadinessWait;
import dev.memdi.node.startup.NodeAccess;
import dev.memdi.node.storage.KeyspaceRecords;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.Administration;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.store.StoreRules;
import dev.memdi.store.capacity.DataMemory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A temporary node in memory, on which a warm-up runs its requests. It is a cluster of its own, in
 * an actor system without remoting, so it opens no port. It shares no settings, threads, budgets or
 * metrics with the real node of its process, and logs nothing.
 */
public final class ScratchNode implements AutoCloseable {
  /** Also the prefix of its threads' names. */
  private static final String NAME = "memdi-scratch";

  private static final long TIMEOUT_SECONDS = 60;

  /** The settings that it needs over the defaults of a server. */
  public static final String SETTINGS =
      """
      memdi.cluster.expect = 1
      memdi.requests.timeout = 25s
      memdi.store.history-bytes = 256KiB
      memdi.raft.snapshot.memory-log-bytes = 1MiB
      memdi-dispatcher { threads = 1, name-prefix = memdi-scratch- }
      pekko {
        actor.provider = local
        stdout-loglevel = OFF
        coordinated-shutdown {
          exit-jvm = off
          run-by-jvm-shutdown-hook = off
          run-by-actor-system-terminate = off
        }
      }
      """;

  private final Peer self =
      new Peer(new NodeId(NAME, ClientSession.other(new SecureRandom())), ActorLocator.NO_REMOTING);
  private final SystemClock clock = new SystemClock();
  private final MeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final LiveSettings live;
  private final ActorSystem<Void> system;
  private final Runnable endSilence = LogSilence.begin(NAME);

  /**
   * {@code config} has {@link #SETTINGS}, and nothing from the user's files or system properties.
   */
  public ScratchNode(Config config) {
    live = LiveSettings.of(config);
    system = ActorSystem.create(Behaviors.empty(), NAME, config);
  }

  /** Starts the node, and returns when it serves the Redis protocol at a Unix domain socket. */
  public void serve(Path socket) throws IOException {
    Access access = NodeAccess.open(system, live, clock, meters);
    ActorRef<NodeGuardian.Command> guardian =
        system.systemActorOf(
            NodeGuardian.create(parts()),
            NodeGuardian.NAME,
            DispatcherSelector.fromConfig(Settings.DATA_PATH));
    guardian.tell(
        new NodeGuardian.ViewChanged(NodeRole.of(self.id(), live.get()).aloneAt(self.address())));
    NodeGuardian.Sessions node =
        await(NodeGuardian.ask(system, guardian, "start", NodeGuardian.DescribeSessions::new));
    Administration administration = new AdministratorClient(node.administrator());
    var _ = await(ReadinessWait.of(system, administration));
    RespEdge.start(
            system,
            await(LoopExecutor.threadsOf(system)),
            live,
            self.id(),
            NAME,
            node.routers(),
            administration,
            access,
            node.channels(),
            node.leaders(),
            clock,
            meters)
        .listenAt(socket);
  }

  /** Has the classes of a real node, since the JIT compiler specializes calls for those it sees. */
  private NodeParts parts() {
    DataMemory memory = new DataMemory(live.limits().memory());
    StatusBoard board =
        new StatusBoard(self.id(), NAME, live.get().cluster(), memory, clock, meters);
    NodeStatistics.of(system).countKeysBy(board);
    KeyspaceRecords records =
        new KeyspaceRecords() {
          @Override
          public void starting(Keyspace keyspace) {
            board.created(keyspace);
          }
        };
    return new NodeParts(
        self,
        live,
        clock,
        new SplittableRandom(),
        SafetyRules.RAFT,
        StoreRules.SOUND,
        board,
        board::storeListener,
        board,
        board::losses,
        memory,
        board.limits(),
        /* cpuLoad= */ () -> -1,
        new NoMembership(),
        DirectTransport.NONE,
        records,
        /* orderlyStart= */ true,
        /* hasCatalog= */ true,
        Optional.empty(),
        GenerationRules.SOUND,
        Optional.empty(),
        KeyspaceEngines.NONE);
  }

  private static <T> T await(CompletionStage<T> result) {
    return result.toCompletableFuture().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    system.terminate();
    var _ = await(system.getWhenTerminated());
    endSilence.run();
  }

  private static final class NoMembership implements MembershipActions {
    @Override
    public void leave() {}

    @Override
    public void remove(String address) {}
  }
}
