package dev.memdi.cluster.discovery;

import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.CatalogLog.Content;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether nodes that were in a cluster may start it again after an outage: only if they could elect
 * a leader of the catalog's shard. So one of them must have a log that lists a majority of present
 * voters, whose logs are no newer than its own.
 *
 * <p><b>Why two disjoint groups never both start.</b> Each could then elect a leader, and these
 * could commit different entries at the same index. Raft rules that out, also while voters change
 * and if a leader wrote down a change that no other node has. The rule needs no other facts than an
 * election does: each log is read from the node's own disk when it starts, and the catalog's shard
 * acknowledges nothing that is not on disk. It asks for the last entry of a log and not for the
 * latest change of voters, since a change may be in the log of a leader that was replaced.
 *
 * <p>The initial voters of a shard may have lost power before all of them had written down that it
 * exists. If no log has an entry, and no node has cached such a catalog, a majority of the initial
 * voters is enough, by their names: nothing can have been committed without them. A voter whose log
 * was discarded or can't be read does not count, since it may have committed something.
 *
 * @param logs the logs of the nodes that report one
 * @param copied the latest generation that a node has cached; -1 if there is none
 */
record CatalogQuorum(List<CatalogLog> logs, int copied) {
  CatalogQuorum {
    logs = List.copyOf(logs);
  }

  /** The reason why the nodes may not start a cluster; empty if they may. */
  Optional<String> obstacle() {
    List<CatalogLog> candidates = candidates();
    if (candidates.isEmpty()) {
      return isNew()
          ? Optional.empty()
          : Optional.of(
              "these nodes were in a cluster, but none of them has the log of its catalog"
                  + phrase("; it can't be read at: ", here(Content.UNREADABLE)));
    }
    return candidates.stream().anyMatch(this::wins)
        ? Optional.empty()
        : Optional.of(lack(candidates.getFirst()));
  }

  /** The logs that may say who votes, the latest first. */
  private List<CatalogLog> candidates() {
    List<CatalogLog> ofVoters =
        latest()
            .filter(log -> log.content() == Content.KEPT && log.isOfVoter())
            .sorted(CatalogLog.ORDER.reversed())
            .toList();
    return ofVoters.isEmpty() && isUnwritten()
        ? latest().filter(log -> !log.voters().isEmpty()).toList()
        : ofVoters;
  }

  private Stream<CatalogLog> latest() {
    return logs.stream().filter(log -> log.generation() == generation());
  }

  private int generation() {
    return logs.stream().mapToInt(CatalogLog::generation).max().orElse(0);
  }

  private boolean isNew() {
    return copied < 0
        && generation() == 0
        && logs.stream().allMatch(log -> log.content() == Content.BLANK);
  }

  /** Whether nothing shows that the latest generation has ever committed an entry. */
  private boolean isUnwritten() {
    return copied < generation() && latest().allMatch(log -> log.index() == 0);
  }

  private boolean wins(CatalogLog candidate) {
    long supporters = candidate.voters().stream().filter(supports(candidate)).count();
    return supporters > candidate.voters().size() / 2;
  }

  private Predicate<NodeId> supports(CatalogLog candidate) {
    boolean byName = isUnwritten();
    return voter ->
        logs.stream()
            .anyMatch(log ->
                byName
                    ? log.replica().name().equals(voter.name()) && isUntouched(log, candidate)
                    : log.replica().equals(voter)
                        && log.content() == Content.KEPT
                        && CatalogLog.ORDER.compare(log, candidate) <= 0);
  }

  /**
   * Whether that initial voter has never accepted an entry. If only notes name the initial voters,
   * its own note must agree: the others may have bootstrapped the shard with another set since.
   */
  private static boolean isUntouched(CatalogLog log, CatalogLog candidate) {
    return log.generation() < candidate.generation()
        || switch (log.content()) {
          case KEPT -> log.isOfVoter();
          case BLANK ->
              candidate.content() == Content.KEPT || log.voters().equals(candidate.voters());
          case DISCARDED, UNREADABLE -> false;
        };
  }

  private String lack(CatalogLog latest) {
    Predicate<NodeId> isHere =
        voter -> logs.stream().anyMatch(log -> log.replica().name().equals(voter.name()));
    List<NodeId> idle =
        latest.voters().stream().filter(isHere.and(supports(latest).negate())).toList();
    return "more than half of the nodes that vote in the catalog are needed, %s%s%s%s"
        .formatted(
            names(latest.voters().stream()),
            phrase("; not found: ", latest.voters().stream().filter(isHere.negate())),
            phrase("; found, but their data is gone: ", of(idle, Content.BLANK, Content.DISCARDED)),
            phrase("; found, but their logs can't be read: ", of(idle, Content.UNREADABLE)));
  }

  private Stream<NodeId> of(List<NodeId> voters, Content... contents) {
    List<String> names = Stream.of(contents).flatMap(this::here).map(NodeId::name).toList();
    return voters.stream().filter(voter -> names.contains(voter.name()));
  }

  private Stream<NodeId> here(Content content) {
    return logs.stream().filter(log -> log.content() == content).map(CatalogLog::replica);
  }

  private static String phrase(String about, Stream<NodeId> nodes) {
    String names = names(nodes);
    return names.isEmpty() ? "" : about + names;
  }

  private static String names(Stream<NodeId> nodes) {
    return nodes
        .map(NodeId::name)
        .sorted(Comparator.naturalOrder())
        .collect(Collectors.joining(", "));
  }
}
