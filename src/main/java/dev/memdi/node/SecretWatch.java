package dev.memdi.node;

import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.cluster.PekkoMembership;
import dev.memdi.cluster.discovery.NodeSource;
import dev.memdi.config.Address;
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
 * Reports a {@link SecretMismatch} until this node has met another one. Pekko's remoting would only
 * stay silent.
 */
final class SecretWatch {
  private static final Duration FIRST = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final String FINDING = "secret-mismatch";

  private final ActorSystem<?> system;
  private final Findings findings;
  private final Optional<Consumer<String>> stop;
  private final Map<String, List<Address>> contacts = new ConcurrentHashMap<>();

  /**
   * @param stop stops this node beside a cluster without a secret; empty if it waits instead
   */
  SecretWatch(ActorSystem<?> system, Findings findings, Optional<Consumer<String>> stop) {
    this.system = system;
    this.findings = findings;
    this.stop = stop;
  }

  /** The seeds, a registry or a DNS name list these nodes now. */
  void found(String source, List<Address> nodes) {
    contacts.put(source, nodes);
  }

  /** The same source, whose answers this watch sees too. */
  NodeSource following(NodeSource source) {
    return new NodeSource() {
      @Override
      public void ask(Address address, Optional<String> cluster, Consumer<Answer> receiver) {
        source.ask(address, cluster, receiver.andThen(it -> found(it.source(), it.nodes())));
      }

      @Override
      public boolean needsReports() {
        return source.needsReports();
      }
    };
  }

  void start() {
    if (!Tls.of(system).isOn()) {
      schedule(FIRST);
    }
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
    SecretMismatch mismatch =
        new SecretMismatch(
            Tls.of(system).hasSecret(),
            contacts.values().stream()
                .flatMap(List::stream)
                .distinct()
                .filter(node -> !node.equals(membership.self()) && !isOver())
                .collect(
                    Collectors.toMap(
                        node -> node, node -> new PortProbe(Tls.of(system)).of(node))));
    findings.clear(FINDING);
    if (isOver()) {
      return;
    }
    Optional<String> problem = mismatch.problem();
    if (stop.isPresent() && !membership.isMember() && mismatch.isBesidePlainCluster()) {
      stop.get().accept(problem.orElseThrow());
      return;
    }
    problem.ifPresent(why -> {
      LoggerFactory.getLogger(SecretWatch.class).error("this node can't join the others: {}", why);
      findings.raise(
          FINDING, new Finding(Finding.Kind.NOT_JOINED, "can't join the others: " + why));
    });
    schedule(INTERVAL);
  }
}
