package dev.memdi.node.lookup;

import dev.memdi.cluster.discovery.NodeSource;
import dev.memdi.config.Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds nodes by DNS: all of them have one name, as with a headless service in Kubernetes.
 *
 * @param name the common name, and the port of Pekko's remoting, which is the same on all nodes
 * @param resolver the addresses of a host; empty if there are none. It may block.
 */
public record NameServiceSource(
    Address name, Function<String, List<InetAddress>> resolver, Executor executor)
    implements NodeSource {

  @Override
  public boolean needsReports() {
    return false;
  }

  @Override
  public void ask(Address self, Optional<String> cluster, Consumer<Answer> receiver) {
    executor.execute(() -> receiver.accept(answer()));
  }

  private Answer answer() {
    List<Address> nodes =
        resolver.apply(name.host()).stream()
            .map(address -> new Address(address.getHostAddress(), name.port()))
            .toList();
    return nodes.isEmpty()
        ? Answer.problem(
            "DNS",
            "the name %s has no address: check memdi.cluster.dns and the name service"
                .formatted(name.host()))
        : Answer.of("DNS", nodes);
  }
}
