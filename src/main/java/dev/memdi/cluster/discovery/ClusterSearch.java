package dev.memdi.cluster.discovery;

import dev.memdi.cluster.discovery.Formation.Answer;
import dev.memdi.cluster.discovery.Formation.Standing;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides how a node gets into a cluster with the nodes that a registry or DNS lists. The node asks
 * all of them to let it join, again and again. In addition, the first of them asks the others in
 * rounds whether they agree that it starts a cluster ({@link Formation}).
 *
 * <p>It has no clock: each call gets the time since this node started.
 */
final class ClusterSearch {

  /** For how long an answer of a registry or of the name service counts. */
  static final Duration CONFIRMED_FOR = Duration.ofSeconds(3);

  /**
   * The actions of one round.
   *
   * @param begins whether this node starts a cluster, and the search is over
   * @param ask the nodes to ask for their {@link Answer}, with the number of this round
   * @param join the nodes to ask for admission to their cluster; empty if the last request stands
   */
  record Round(int number, boolean begins, List<Address> ask, List<Address> join) {
    Round {
      ask = List.copyOf(ask);
      join = List.copyOf(join);
    }
  }

  private record Named(List<Address> nodes, Duration at) {}

  private final Formation rule;
  private final Map<String, Named> named = new TreeMap<>();
  private final Map<Address, Answer> answers = new TreeMap<>(Address.ORDER);
  private List<Address> found = List.of();
  private Duration foundSince = Duration.ZERO;
  private Duration joinsAgain = Duration.ZERO;
  private Optional<String> obstacle = Optional.empty();
  private Optional<String> overruled = Optional.empty();
  private Optional<FormerCluster> former = Optional.empty();
  private int round;

  ClusterSearch(Formation rule) {
    this.rule = rule;
  }

  /**
   * This node has read from its disk in which cluster it was before. Until then the node starts
   * none, and no other node counts on it.
   */
  void remembers(FormerCluster cluster) {
    former = Optional.of(cluster);
  }

  /**
   * A registry or the name service names these nodes. If there are several registries, the nodes of
   * all count.
   */
  void found(String source, List<Address> nodes, Duration now) {
    named.put(source, new Named(List.copyOf(nodes), now));
    update(now);
  }

  private void update(Duration now) {
    named.values().removeIf(answer -> now.minus(answer.at()).compareTo(CONFIRMED_FOR) > 0);
    List<Address> all =
        named.values().stream()
            .flatMap(answer -> answer.nodes().stream())
            .distinct()
            .sorted(Address.ORDER)
            .toList();
    if (!all.equals(found)) {
      found = all;
      foundSince = now;
      joinsAgain = now;
    }
  }

  /** This node's answer to other nodes, while it is in no cluster. */
  Answer own(Duration now) {
    update(now);
    return new Answer(
        former.isPresent() ? Standing.FREE : Standing.READING,
        found,
        now.minus(foundSince),
        former.orElse(FormerCluster.NONE),
        rule.othersLost());
  }

  /** Another node answers. An answer to an earlier round is too old. */
  void answered(int number, Address node, Answer answer) {
    if (number == round) {
      answers.put(node, answer);
    }
  }

  /** The reason why this node started no cluster in the last round. */
  Optional<String> obstacle() {
    return obstacle;
  }

  /** The obstacle that {@code memdi.cluster.others-lost} overruled in the last round. */
  Optional<String> overruled() {
    return overruled;
  }

  /** Judges the answers to the last round, and starts the next one. */
  Round next(Duration now) {
    obstacle = rule.obstacle(own(now), answers);
    boolean begins = obstacle.isEmpty();
    overruled = begins ? rule.overruled(own(now), answers) : Optional.empty();
    round++;
    answers.clear();
    List<Address> others = found.stream().filter(node -> !node.equals(rule.self())).toList();
    if (begins || others.isEmpty()) {
      return new Round(round, begins, List.of(), List.of());
    }
    boolean isFirst = found.getFirst().equals(rule.self());
    boolean joins = now.compareTo(joinsAgain) >= 0;
    if (joins) {
      joinsAgain = now.plus(Joining.retryInterval(now.minus(foundSince)));
    }
    return new Round(round, false, isFirst ? others : List.of(), joins ? others : List.of());
  }
}
