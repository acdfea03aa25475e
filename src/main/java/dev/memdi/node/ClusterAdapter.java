package dev.memdi.node;

import com.typesafe.config.Config;
import dev.memdi.admin.MembershipActions;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Findings;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.BrokenLinks;
import dev.memdi.cluster.CrashDetector;
import dev.memdi.cluster.DownedWhileAlive;
import dev.memdi.cluster.Downing;
import dev.memdi.cluster.Members;
import dev.memdi.cluster.Merging;
import dev.memdi.cluster.PekkoMembership;
import dev.memdi.cluster.UnfitConfiguration;
import dev.memdi.cluster.admission.AdmissionController;
import dev.memdi.cluster.admission.AdmissionRules;
import dev.memdi.cluster.discovery.ClusterMemory;
import dev.memdi.cluster.discovery.Discovery;
import dev.memdi.cluster.discovery.Joining;
import dev.memdi.cluster.discovery.NodeSource;
import dev.memdi.cluster.discovery.Rejoining;
import dev.memdi.cluster.transport.DirectTransport;
import dev.memdi.config.Address;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.Settings;
import dev.memdi.link.LinkRegistry;
import dev.memdi.link.PeerLinks;
import dev.memdi.node.lookup.NameServiceSource;
import dev.memdi.node.lookup.RegistryClient;
import dev.memdi.tls.Tls;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects Pekko Cluster with a node's actors, in both directions. */
final class ClusterAdapter implements MembershipActions {
  /** Not the actor system's own logger, which only logs warnings and errors. */
  private static final Logger LOG = LoggerFactory.getLogger(ClusterAdapter.class);

  private final ActorSystem<?> system;
  private final NodeId self;
  private final Clock clock;
  private final ClusterSettings settings;
  private final boolean holdsData;
  private final Settings all;
  private final LinkRegistry linkRegistry = new LinkRegistry();
  private final PekkoMembership membership;
  private final CompletableFuture<Done> started = new CompletableFuture<>();
  private volatile Consumer<ClusterView> admitted = _ -> {}; // no view comes before follow
  private volatile ClusterView latest = ClusterView.EMPTY;

  ClusterAdapter(ActorSystem<?> system, NodeId self, Clock clock, Settings settings) {
    this.system = system;
    this.self = self;
    this.clock = clock;
    this.settings = settings.cluster();
    this.holdsData = settings.node().holdsData();
    this.all = settings;
    this.membership = new PekkoMembership(system);
  }

  /** Sends messages over the links to other nodes, where there are any. */
  DirectTransport transport() {
    return linkRegistry;
  }

  @Override
  public void leave() {
    membership.leave();
  }

  @Override
  public void stop() {
    var _ = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterLeavingReason());
  }

  @Override
  public void stopAsUnfit(String why) {
    LOG.error("this node stops: {}", why);
    var _ = CoordinatedShutdown.get(system).runAll(new UnfitConfiguration());
  }

  @Override
  public void remove(String address) {
    membership.down(address);
  }

  /** The latest view of the cluster. */
  ClusterView view() {
    return latest;
  }

  /**
   * Starts admission: replicas open no log until the other nodes have checked the data directory.
   * Call it before the replicas start.
   */
  ActorRef<AdmissionController.Command> startAdmission(
      AdmissionController.Node node, Findings findings) {
    findings.watch(() -> BrokenLinks.findings(latest));
    return AdmissionController.start(
        system,
        node,
        clock,
        AdmissionRules.SOUND,
        new AdmissionController.Actions(
            view -> admitted.accept(view), this::stopWhenStarted, membership::down, findings));
  }

  private void stopWhenStarted(String why) {
    var _ = started.thenRun(() -> stopAsUnfit(why));
  }

  /** The node has started, and has registered the steps of its stop. */
  void started() {
    started.complete(Done.getInstance());
  }

  /**
   * Joins the cluster, and reports its members and closed connections to the node's actors.
   *
   * @param memory reads the node's earlier cluster from its disk
   */
  void follow(
      ActorRef<NodeGuardian.Command> guardian,
      ActorRef<AdmissionController.Command> admission,
      ClusterMemory memory,
      Findings findings) {
    logNameFromSeeds();
    ClusterSettings.Discovery discovery = settings.discovery();
    boolean needsSeeds = !holdsData && discovery.joins() && !discovery.findsOthers();
    ActorRef<Downing.Command> downing =
        spawn(
            Downing.create(
                needsSeeds ? Optional.of(self) : Optional.empty(),
                node -> membership.down(node.address())),
            "memdi-downing");
    ActorRef<CrashDetector.Command> crashDetector =
        spawn(
            CrashDetector.create(
                self,
                new SplittableRandom(~self.incarnation()),
                opened -> guardian.tell(new NodeGuardian.ConnectionOpened(opened)),
                lost -> guardian.tell(new NodeGuardian.ConnectionLost(lost)),
                dead -> {
                  downing.tell(new Downing.Dead(dead));
                  guardian.tell(new NodeGuardian.NodeCrashed(dead));
                }),
            "memdi-lifelines");
    ActorRef<PeerLinks.Command> links =
        system.systemActorOf(
            links(), PeerLinks.NAME, DispatcherSelector.fromConfig(Settings.DATA_PATH));
    admitted =
        view -> {
          latest = view;
          guardian.tell(new NodeGuardian.ViewChanged(view));
          links.tell(new PeerLinks.ViewChanged(view));
        };
    ActorRef<ClusterView> views =
        spawn(
            Behaviors.receiveMessage(view -> {
              admission.tell(new AdmissionController.ViewChanged(view));
              crashDetector.tell(new CrashDetector.ViewChanged(view));
              downing.tell(new Downing.ViewChanged(view));
              return Behaviors.same();
            }),
            "memdi-views");
    spawn(DownedWhileAlive.create(membership), "memdi-taken-for-dead");
    spawn(Members.create(clock, views), "memdi-members");
    join(memory, findings);
  }

  private void join(ClusterMemory memory, Findings findings) {
    ClusterSettings.Discovery discovery = settings.discovery();
    if (!discovery.joins()) {
      return;
    }
    if (!PekkoMembership.hasDowningProvider(system)) {
      spawn(Rejoining.create(Merging.start(system, clock), holdsData, findings), "memdi-rejoining");
    }
    SecretWatch secrets = new SecretWatch(system, all, findings, this::stopWhenStarted);
    if (!discovery.findsOthers()) {
      spawn(Joining.create(clock, settings.seeds(), settings.expect()), "memdi-joining");
      return;
    }
    NodeSource source = discovery.dns().<NodeSource>map(this::dns).orElseGet(this::registries);
    spawn(
        Discovery.create(
            clock,
            secrets.following(source),
            settings.expect(),
            discovery.othersLost(),
            holdsData,
            memory),
        Discovery.NAME);
  }

  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    return system.systemActorOf(behavior, name, Props.empty());
  }

  private NodeSource dns(Address name) {
    return new NameServiceSource(
        name, Address::resolve, system.dispatchers().lookup(DispatcherSelector.blocking()));
  }

  private NodeSource registries() {
    ClusterSettings.Discovery discovery = settings.discovery();
    RegistryClient client =
        new RegistryClient(
            discovery.registries(),
            self.name(),
            discovery.clusterName(),
            Tls.of(system)::toNodes,
            Tls.of(system).nodeName(),
            discovery.registrySecret());
    var _ = system.getWhenTerminated().thenRun(client::close);
    return client;
  }

  private void logNameFromSeeds() {
    Address own = membership.self();
    if (settings.seeds().contains(own)
        && !Address.parse(settings.host() + ":" + own.port()).equals(Optional.of(own))) {
      LOG.info(
          "other nodes connect to this one at {}, its name in memdi.cluster.seeds"
              + " (memdi.cluster.host is {})",
          own.host(),
          settings.host());
    }
  }

  /**
   * Disables links if the application encrypts Pekko's remoting by itself, because links would stay
   * unencrypted.
   */
  private Behavior<PeerLinks.Command> links() {
    Config artery = system.settings().config().getConfig("pekko.remote.artery");
    String transport = Tls.of(system).isOn() || Tls.of(system).hasSecret() ? "tls-tcp" : "tcp";
    if (!settings.link().enabled() || !artery.getString("transport").equals(transport)) {
      return Behaviors.ignore();
    }
    String bound = artery.getString("bind.hostname");
    String listenAt = bound.isEmpty() ? settings.host() : bound;
    return PeerLinks.create(self, settings.link(), listenAt, linkRegistry);
  }
}
