package dev.memdi.leaderless.request;

import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.message.PartitionMessage;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Requests that other nodes have passed on to this one. A message may come twice, and an increment
 * must not be done twice.
 */
public final class RequestsOfOthers {
  /** The second message comes soon, if at all. */
  private static final int MOST = 1_000;

  private record Numbered(String node, long number) {}

  private final LeaderlessRules rules;
  private final Set<Numbered> known = new LinkedHashSet<>();

  public RequestsOfOthers(LeaderlessRules rules) {
    this.rules = rules;
  }

  /** Whether to execute a request: this is the first message with it. */
  public boolean execute(PartitionMessage.Forwarded asked) {
    boolean isNew = known.add(new Numbered(asked.from(), asked.number()));
    if (known.size() > MOST) {
      known.remove(known.iterator().next());
    }
    return rules.executes(isNew);
  }
}
