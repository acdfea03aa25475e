package dev.memdi.edge.resp.command.data;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Step;
import dev.memdi.edge.resp.dispatch.Call;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The TTL in a command.
 *
 * @param from the Unix time from which it counts, if the client has named its end
 */
record Ttl(Duration left, OptionalLong from) {
  /** Lets the TTL in {@code step} end exactly at the named time, if the keyspace can do that. */
  Step exactly(Step step, Call call) {
    return from.isPresent() && call.client().leadersHave(ClusterView.Node.EXACT_EXPIRY)
        ? new Step.AsOf(from.getAsLong(), step)
        : step;
  }
}
