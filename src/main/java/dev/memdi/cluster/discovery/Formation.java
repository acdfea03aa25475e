package dev.memdi.cluster.discovery;

import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which of the nodes that find each other through a registry or DNS starts a new cluster,
 * and when. {@link Bootstrap} is the rule for a configured list of seeds.
 *
 * <p>A node starts one if it is the first of {@code expect} or more nodes, and each of them
 * confirms directly that it is in no cluster, and that it has found the same nodes for some time.
 *
 * <p><b>Why there are never two.</b> If {@code expect} is more than half of the nodes that start
 * together, any two groups of that size have a node in common. That node found one group first and
 * the other later, with the whole time between them. By then the first cluster exists, and all its
 * nodes are found and say so.
 *
 * <p>A cluster can be larger than two such groups. If all its nodes were down, and the network is
 * split when they return, {@code expect} alone would not prevent a second cluster. So a majority of
 * the catalog's voters must be there ({@link CatalogQuorum}), according to the nodes that have its
 * log. If some have no log, more than half as many nodes as the cluster had must be there as well;
 * the newest cached catalog gives that number. If none has a log, the number of nodes alone
 * decides.
 *
 * @param expect the number of nodes that are needed to serve
 * @param steady how long all must have found the same nodes
 * @param othersLost whether an operator gives up the missing nodes of an earlier cluster; it is
 *     enough if one of the nodes says so
 */
record Formation(Address self, int expect, Duration steady, boolean othersLost) {
  private static final String WAY_OUT =
      "\n  start the missing nodes; if none is missing, or the cluster must continue without them,"
          + " start one of these again with memdi.cluster.others-lost = on;"
          + " if the data of the catalog is gone, rebuild it then";

  /** Whether a node can be counted among those of a new cluster. */
  enum Standing {
    /** It is in no cluster, and knows of none. */
    FREE,
    /** It is still reading its earlier cluster from its disk. */
    READING,
    /** It holds no data, so it only joins a cluster that others have started. */
    WITHOUT_DATA,
    /** It is in a cluster, or a later release has another reason. */
    MEMBER
  }

  /**
   * A node's report of its own state.
   *
   * @param found the nodes that it finds, itself included, in order
   * @param unchanged for how long it has found the same
   * @param former the cluster in which it was before
   * @param othersLost whether an operator gives up the missing nodes of that cluster
   */
  record Answer(
      Standing standing,
      List<Address> found,
      Duration unchanged,
      FormerCluster former,
      boolean othersLost) {
    Answer {
      found = List.copyOf(found);
    }

    Answer as(Standing other) {
      return new Answer(other, found, unchanged, former, othersLost);
    }
  }

  /**
   * The reason why this node starts no cluster yet; empty if it starts one.
   *
   * @param own this node's own report
   * @param answers those of the others to the latest question
   */
  Optional<String> obstacle(Answer own, Map<Address, Answer> answers) {
    List<Address> found = own.found();
    if (found.isEmpty()) {
      return Optional.of("no node is found");
    }
    if (!found.contains(self)) {
      return Optional.of("this node, " + self + ", is not found itself");
    }
    if (found.size() < expect) {
      return Optional.of(
          "%d of %d nodes are found (memdi.cluster.expect): %s"
              .formatted(found.size(), expect, found));
    }
    if (own.standing() == Standing.READING) {
      return Optional.of("this node still reads its log of the earlier cluster's catalog");
    }
    if (!found.getFirst().equals(self)) {
      return Optional.of(found.getFirst() + ", the first, decides; its log says what it waits for");
    }
    if (own.unchanged().compareTo(steady) < 0) {
      return Optional.of("the nodes that are found have changed a moment ago");
    }
    return found.stream()
        .filter(node -> !node.equals(self))
        .flatMap(node -> obstacle(node, found, Optional.ofNullable(answers.get(node))).stream())
        .findFirst()
        .or(() ->
            givesUpOthers(own, answers)
                ? Optional.empty()
                : minority(own, answers).map(why -> why + WAY_OUT));
  }

  /** The obstacle that would apply without {@code memdi.cluster.others-lost}. */
  Optional<String> overruled(Answer own, Map<Address, Answer> answers) {
    return givesUpOthers(own, answers) ? minority(own, answers) : Optional.empty();
  }

  private static boolean givesUpOthers(Answer own, Map<Address, Answer> answers) {
    return own.othersLost() || answers.values().stream().anyMatch(Answer::othersLost);
  }

  private Optional<String> minority(Answer own, Map<Address, Answer> answers) {
    List<FormerCluster> formers =
        Stream.concat(Stream.of(own), answers.values().stream()).map(Answer::former).toList();
    List<CatalogLog> logs = formers.stream().flatMap(former -> former.log().stream()).toList();
    FormerCluster latest = FormerCluster.latest(formers.stream());
    Optional<String> lack =
        logs.isEmpty() ? Optional.empty() : new CatalogQuorum(logs, latest.generation()).obstacle();
    if (lack.isEmpty() && logs.size() < formers.size()) {
      lack = minority(own.found(), latest);
    }
    return lack;
  }

  private static Optional<String> minority(List<Address> found, FormerCluster former) {
    return found.size() > former.nodes() / 2
        ? Optional.empty()
        : Optional.of(
            "%d nodes are found, but the cluster had %d: more than half as many are needed: %s"
                .formatted(found.size(), former.nodes(), found));
  }

  private Optional<String> obstacle(Address node, List<Address> found, Optional<Answer> answer) {
    if (answer.isEmpty()) {
      return Optional.of(node + " does not answer: is it running, and can this node reach it?");
    }
    if (answer.get().standing() != Standing.FREE) {
      return Optional.of(
          answer.get().standing() == Standing.READING
              ? node + " still reads its log of the earlier cluster's catalog"
              : node + " is in a cluster, which this node joins");
    }
    if (!answer.get().found().equals(found)) {
      return Optional.of("%s finds other nodes: %s".formatted(node, answer.get().found()));
    }
    return answer.get().unchanged().compareTo(steady) < 0
        ? Optional.of(node + " has found the same nodes only for a moment")
        : Optional.empty();
  }
}
