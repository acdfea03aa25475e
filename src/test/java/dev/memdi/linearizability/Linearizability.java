package dev.memdi.linearizability;

import dev.memdi.api.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks whether a history is linearizable (Herlihy and Wing, 1990). Each call must take effect at
 * one point between its invocation and its completion, so that a sequential memdi would give the
 * same responses. Calls that are not promised to be linearizable get weaker checks: see {@link
 * Translation}.
 */
public final class Linearizability {
  private Linearizability() {}

  /** Checks a history of one shard, in which TTLs are exact to a millisecond. */
  public static Verdict check(ClientHistory history) {
    return check(history, CheckerRules.STRICT);
  }

  public static Verdict check(ClientHistory history, CheckerRules rules) {
    List<ClientCall> calls = history.calls();
    KeyNumbering universe = new KeyNumbering(calls, rules);
    Finding finding = examine(calls, universe, key -> true, rules);
    if (finding.broken().isPresent()) {
      return new Explanation(universe, rules).of(finding.broken().get());
    } else if (!finding.givenUp().isEmpty()) {
      return new Verdict.Undecided(
          finding.givenUp(),
          "no order of the calls on %s was found in %d steps, nor was it shown that there is none"
              .formatted(finding.givenUp(), finding.statistics().steps()));
    }
    return new Verdict.Ok(finding.statistics());
  }

  /**
   * The findings of an examination.
   *
   * @param givenUp the keys of groups for which the search ran out of steps
   * @param left a possible final state for each key of a linearizable group
   */
  record Finding(
      Optional<Contradiction> broken,
      Set<Key> givenUp,
      Map<Key, KeyState> left,
      Verdict.Statistics statistics) {}

  /**
   * Examines what some calls of a history whose keys are {@code universe} did to those in scope.
   */
  static Finding examine(
      List<ClientCall> calls, KeyNumbering universe, Predicate<Key> scope, CheckerRules rules) {
    Translation translation = new Translation(calls, universe, rules);
    translation.tasks.removeIf(task -> !scope.test(universe.key(task.keys[0])));
    List<KeyGroups.Group> groups = KeyGroups.of(translation.tasks, translation.universe.size());
    Optional<Contradiction> broken =
        misfit(translation)
            .or(() -> StaleReads.judge(calls, translation.stale, rules))
            .or(() ->
                rules.revisions()
                    ? RevisionOrder.judge(translation.tasks, translation.universe)
                    : Optional.empty());
    Map<Key, KeyState> left = new HashMap<>();
    Set<Key> givenUp = new TreeSet<>();
    long steps = 0;
    for (KeyGroups.Group group : groups) {
      if (broken.isPresent()) {
        break;
      }
      // One group that is too hard should not keep the others from being judged.
      long budget = Math.max(rules.steps() - steps, rules.steps() / 10);
      Search search = new Search(group.tasks(), group.keys().size(), rules, budget);
      switch (search.run()) {
        case Search.Result.Explained explained -> {
          for (int i = 0; i < group.keys().size(); i++) {
            left.put(translation.universe.key(group.keys().get(i)), explained.state().get(i));
          }
        }
        case Search.Result.GivenUp undecided -> givenUp.addAll(keys(group, translation));
        case Search.Result.Impossible impossible -> {
          List<ClientCall> concerned =
              group.tasks().stream().map(task -> task.call).distinct().toList();
          broken =
              Optional.of(
                  new Contradiction(
                      keys(group, translation),
                      concerned,
                      "no order of these calls explains their answers"));
        }
      }
      steps += search.steps();
    }
    broken = broken.map(one -> one.within(groups, translation.universe));
    return new Finding(broken, givenUp, left, statistics(calls, translation, groups, steps));
  }

  private static Optional<Contradiction> misfit(Translation translation) {
    return translation.misfits.entrySet().stream()
        .findFirst()
        .map(entry ->
            new Contradiction(
                Set.copyOf(KeyNumbering.keys(entry.getKey().operation())),
                List.of(entry.getKey()),
                entry.getValue()));
  }

  private static Set<Key> keys(KeyGroups.Group group, Translation translation) {
    return group.keys().stream().map(translation.universe::key).collect(Collectors.toSet());
  }

  private static Verdict.Statistics statistics(
      List<ClientCall> calls, Translation translation, List<KeyGroups.Group> groups, long steps) {
    long required =
        translation.tasks.stream().filter(Task::required).map(task -> task.call).distinct().count();
    long optional =
        translation.tasks.stream()
            .filter(task -> !task.required())
            .map(task -> task.call)
            .distinct()
            .count();
    return new Verdict.Statistics(
        calls.size(),
        (int) required,
        (int) optional,
        translation.stale.size(),
        translation.dropped,
        translation.split,
        translation.unchecked,
        groups.size(),
        groups.stream().mapToInt(group -> group.tasks().size()).max().orElse(0),
        steps);
  }
}
