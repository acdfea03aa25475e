package dev.memdi.node;

import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.cluster.PekkoMembership;
import dev.memdi.cluster.discovery.NodeSource;
import dev.memdi.config.Address;
import dev.memdi.config.SecretSettings;
import dev.memdi.config.Settings;
import dev.memdi.node.storage.SecretMark;
import dev.memdi.tls.PortProbe;
import dev.memdi.tls.Tls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.LoggerFactory;

/**
 * Explains why this node can't talk to the nodes that it wants to join, until it has met one.
 * Pekko's remoting would only stay silent.
 */
final class SecretWatch {
  private static final Duration FIRST = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final String FINDING = "secret-mismatch";

  private final ActorSystem<?> system;
  private final Findings findings;
  private final Consumer<String> stop;
  private final boolean isNewWithoutChoice;
  private final Map<String, List<Address>> contacts = new ConcurrentHashMap<>(); // by source

  /** Starts to watch. A new node calls {@code stop} beside a cluster without a secret. */
  SecretWatch(ActorSystem<?> system, Settings settings, Findings findings, Consumer<String> stop) {
    this.system = system;
    this.findings = findings;
    this.stop = stop;
    this.isNewWithoutChoice =
        settings.secret().authentication() == SecretSettings.Authentication.AUTO
            && SecretMark.read(settings) == SecretMark.Past.UNKNOWN;
    contacts.put("seeds", settings.cluster().seeds());
    if (!Tls.of(system).isOn()) {
      schedule(FIRST);
    }
  }

  /** The same source, whose answers this watch sees too. */
  NodeSource following(NodeSource source) {
    return new NodeSource() {
      @Override
      public void ask(Address address, Optional<String> cluster, Consumer<Answer> receiver) {
        source.ask(address, cluster, receiver.andThen(it -> contacts.put(it.source(), it.nodes())));
      }

      @Override
      public boolean needsReports() {
        return source.needsReports();
      }
    };
  }

  private void schedule(Duration pause) {
    var blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    var _ = system.scheduler().scheduleOnce(pause, this::check, blocking);
  }

  private boolean isOver() {
    return Cluster.get(system).isTerminated() || Cluster.get(system).state().members().size() > 1;
  }

  private void check() {
    PekkoMembership membership = new PekkoMembership(system);
    Tls tls = Tls.of(system);
    List<Address> others =
        contacts.values().stream()
            .flatMap(List::stream)
            .filter(node -> !node.equals(membership.self()))
            .distinct()
            .toList();
    Map<PortProbe, List<Address>> ports =
        others.stream()
            .takeWhile(_ -> !isOver())
            .collect(Collectors.groupingBy(node -> PortProbe.of(node, tls)));
    findings.clear(FINDING);
    if (isOver()) {
      return;
    }
    List<Address> plain = ports.getOrDefault(PortProbe.NO_PROOF, List.of());
    List<Address> foreign = ports.get(PortProbe.OTHER_PROOF);
    if (tls.hasSecret() && !plain.isEmpty()) {
      String why =
          ("it proves a secret, but %s run without one. To join them, as in a rolling upgrade,"
                  + " start it with memdi.cluster.authentication = off. To close the cluster, %s")
              .formatted(plain, SecretSettings.SWITCH_OVER);
      if (isNewWithoutChoice && !membership.isMember() && plain.size() * 2 > others.size()) {
        stop.accept(why);
        return;
      }
      report(why);
    } else if (foreign != null && tls.hasSecret()) {
      report(foreign + " have another secret, or certificates: " + SecretSettings.GIVE_SECRET);
    } else if (foreign != null) {
      report(foreign + " ask for a secret or a certificate: " + SecretSettings.SWITCH_OVER);
    }
    schedule(INTERVAL);
  }

  private void report(String why) {
    LoggerFactory.getLogger(SecretWatch.class).error("this node can't join the others: {}", why);
    findings.raise(FINDING, new Finding(Finding.Kind.NOT_JOINED, "can't join the others: " + why));
  }
}
