package dev.memdi.linearizability;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Makes a violation readable. First the history is cut to its shortest prefix that is still a
 * violation: every prefix of a linearizable history is linearizable, so the cut is found by
 * bisection, and the answer at the cut is the one that can't be explained. Then, as in delta
 * debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002),
 * answers are forgotten as long as the rest stays a violation: a read without answer is none, a
 * write without answer may have happened or not. What is left contradicts itself whatever the
 * others did.
 */
final class Explanation {
  private static final long STEPS_PER_TRIAL = 20_000;
  private static final long STEPS_IN_ALL = 1_000_000;
  private static final int SHOWN = 16;
  private static final int CORE_SHOWN = 24;

  private final KeyNumbering universe;
  private final CheckerRules rules;

  /** The keys of the group, or of the calls, in which the fault was found. */
  private Set<Key> scope = Set.of();

  private long steps;

  Explanation(KeyNumbering universe, CheckerRules rules) {
    this.universe = universe;
    this.rules = rules;
  }

  Verdict.Violation of(Contradiction broken) {
    scope = broken.scope();
    List<ClientCall> prefix = shortestPrefix(broken.calls());
    ClientCall culprit =
        prefix.stream().max((a, b) -> Integer.compare(end(a), end(b))).orElseThrow();
    Set<ClientCall> core = core(prefix, culprit);
    List<ClientCall> min = forget(prefix, core);
    Contradiction last = examine(min).broken().orElse(broken);
    return new Verdict.Violation(last.keys(), text(last, prefix, core, culprit));
  }

  private Linearizability.Finding examine(List<ClientCall> calls) {
    Linearizability.Finding finding =
        Linearizability.examine(
            calls,
            universe,
            scope::contains,
            rules.withSteps(Math.min(rules.steps(), STEPS_PER_TRIAL)));
    steps += finding.statistics().steps();
    return finding;
  }

  private boolean isBroken(List<ClientCall> calls) {
    return examine(calls).broken().isPresent();
  }

  private List<ClientCall> shortestPrefix(List<ClientCall> calls) {
    int[] ends =
        calls.stream().filter(this::answered).mapToInt(ClientCall::ended).sorted().toArray();
    int low = 0;
    int high = ends.length - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isBroken(cut(calls, ends[middle]))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return cut(calls, ends[high]);
  }

  private static List<ClientCall> cut(List<ClientCall> calls, int position) {
    return calls.stream()
        .filter(call -> call.began() <= position)
        .map(call -> call.ended() <= position ? call : call.unanswered())
        .toList();
  }

  /** The calls whose answers are needed for the contradiction. */
  private Set<ClientCall> core(List<ClientCall> prefix, ClientCall culprit) {
    Set<ClientCall> core = prefix.stream().filter(this::answered).collect(Collectors.toSet());
    List<ClientCall> candidates = new ArrayList<>(prefix);
    candidates.removeIf(call -> !core.contains(call) || call == culprit);
    // Reads first: without them there is less to search, while a write without answer makes it
    // more.
    Map<Boolean, List<ClientCall>> writes =
        candidates.stream()
            .collect(
                Collectors.partitioningBy(call -> call.operation() instanceof Operation.Write));
    reduce(core, new ArrayList<>(writes.get(false)), prefix);
    reduce(core, new ArrayList<>(writes.get(true)), prefix);
    return core;
  }

  /** Takes out of the core whichever candidates it can do without, many at a time. */
  private void reduce(Set<ClientCall> core, List<ClientCall> candidates, List<ClientCall> prefix) {
    for (int size = candidates.size(); size > 0; size = size / 2) {
      for (int from = 0; from < candidates.size() && steps < STEPS_IN_ALL; ) {
        List<ClientCall> chunk = candidates.subList(from, Math.min(from + size, candidates.size()));
        Set<ClientCall> fewer = new HashSet<>(core);
        chunk.forEach(fewer::remove);
        if (isBroken(forget(prefix, fewer))) {
          core.removeAll(Set.copyOf(chunk));
          chunk.clear();
        } else {
          from += size;
        }
      }
    }
  }

  /** The calls as if only {@code core} had been answered. */
  private static List<ClientCall> forget(List<ClientCall> calls, Set<ClientCall> core) {
    List<ClientCall> left = new ArrayList<>();
    for (ClientCall call : calls) {
      if (core.contains(call)) {
        left.add(call);
      } else if (call.operation() instanceof Operation.Write
          && !(call.outcome().orElse(null) instanceof Outcome.Refused)) {
        left.add(call.unanswered());
      }
    }
    return left;
  }

  private boolean answered(ClientCall call) {
    return call.outcome().isPresent() && !(call.outcome().get() instanceof Outcome.Unknown);
  }

  private static int end(ClientCall call) {
    return call.outcome().isPresent() ? call.ended() : -1;
  }

  private String text(
      Contradiction broken, List<ClientCall> prefix, Set<ClientCall> core, ClientCall culprit) {
    List<ClientCall> shown = prefix.stream().filter(core::contains).toList();
    List<ClientCall> beside =
        prefix.stream()
            .filter(call -> !core.contains(call))
            .filter(call -> call.ended() > culprit.began())
            .filter(call -> answered(call) || call.operation() instanceof Operation.Write)
            .toList();
    StringBuilder text = new StringBuilder();
    text.append("NOT LINEARIZABLE: ").append(names(broken.keys())).append(": ");
    text.append(broken.reason()).append(".\n\n");
    List<ClientCall> last =
        shown.stream()
            .sorted(Comparator.comparingInt(ClientCall::ended).reversed())
            .limit(CORE_SHOWN)
            .sorted(Comparator.comparingInt(ClientCall::began))
            .toList();
    if (last.size() < shown.size()) {
      text.append("  … and before these ").append(shown.size() - last.size()).append(" more\n");
    }
    text.append(Timeline.of(last)).append('\n');
    text.append(without(prefix, culprit));
    int others = prefix.size() - shown.size();
    if (others > 0) {
      text.append(
          "%d other calls before that one's end do not matter: whatever they did and were told.%n"
              .formatted(others));
    }
    if (!beside.isEmpty()) {
      text.append("Of these, not yet over when it began:\n\n");
      text.append(Timeline.of(beside.subList(0, Math.min(SHOWN, beside.size()))));
      text.append(beside.size() > SHOWN ? "  … and " + (beside.size() - SHOWN) + " more\n" : "");
    }
    return text.toString();
  }

  /** Describes the states that are possible without the offending call. */
  private String without(List<ClientCall> prefix, ClientCall culprit) {
    List<ClientCall> rest = new ArrayList<>(prefix);
    rest.remove(culprit);
    String lead = "Without #" + culprit.id() + ", ";
    Linearizability.Finding finding = examine(rest);
    Map<Key, KeyState> left = new HashMap<>(finding.left());
    left.keySet().retainAll(KeyNumbering.keys(culprit.operation()));
    if (finding.broken().isPresent() || left.isEmpty()) {
      return "";
    }
    return new TreeMap<>(left)
        .entrySet().stream()
            .map(entry -> "'" + entry.getKey() + "' " + entry.getValue())
            .collect(
                Collectors.joining(
                    "; ", lead + "one order explains all before its end, and leaves ", ".\n"));
  }

  private static String names(Set<Key> keys) {
    List<Key> sorted = keys.stream().sorted().toList();
    String some =
        sorted.stream()
            .limit(SHOWN)
            .map(key -> "'" + key + "'")
            .collect(Collectors.joining(", ", sorted.size() == 1 ? "key " : "keys ", ""));
    return sorted.size() > SHOWN ? some + ", …" : some;
  }
}
