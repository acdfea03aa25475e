package dev.memdi.cluster.discovery;

import dev.memdi.config.Address;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Names the nodes that may belong to the cluster: registries, or a name service. */
public interface NodeSource {
  /**
   * An answer.
   *
   * @param source where it is from, as an operator knows it
   * @param nodes the nodes that it names; empty if there is a problem
   * @param problem why there is no answer, and what to do
   */
  record Answer(String source, List<Address> nodes, Optional<String> problem) {
    public Answer {
      nodes = List.copyOf(nodes);
    }

    public static Answer of(String source, List<Address> nodes) {
      return new Answer(source, nodes, Optional.empty());
    }

    public static Answer problem(String source, String problem) {
      return new Answer(source, List.of(), Optional.of(problem));
    }
  }

  /**
   * Starts to ask, and returns. If there are several sources, each answers by itself.
   *
   * @param address at which other nodes reach this one
   * @param cluster names the cluster of this node; empty while it is in none
   * @param receiver gets the answers, on any thread
   */
  void ask(Address address, Optional<String> cluster, Consumer<Answer> receiver);

  /**
   * Whether members must continue asking, because the source forgets a node that does not report.
   */
  boolean needsReports();
}
