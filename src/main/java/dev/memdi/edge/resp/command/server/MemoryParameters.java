package dev.memdi.edge.resp.command.server;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.config.SettingTable;
import dev.memdi.edge.resp.dispatch.AuditedCommand;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.routing.Administration.Verdict;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Redis' {@code maxmemory} and {@code maxmemory-policy}: the quota of bytes and the eviction policy
 * of a client's keyspace. The catalog has both, so a change applies to all nodes.
 */
final class MemoryParameters {
  static final String LIMIT = "maxmemory";
  static final String POLICY = "maxmemory-policy";

  private static final int PAUSE_MILLIS = 5;
  private static final int MAX_POLLS = 400;

  /** A change of the catalog, its place in the order, and the test whether it is in force here. */
  record Change(String name, int rank, AdminCommand command, BooleanSupplier isInForce) {
    /** Runs {@code next} when {@code CONFIG GET} shows the change, or gives the reason why not. */
    void run(Call call, Consumer<String> whenFailed, Runnable next) {
      // Otherwise this node may be behind. A leaderless keyspace takes no quota, not even 0.
      if (keyspace(call).isLeaderless() && isInForce.getAsBoolean()) {
        next.run();
        return;
      }
      AuditedCommand.startsChange(call);
      CompletionStage<Verdict> answer = call.node().administration().execute(command);
      var _ =
          answer.whenComplete((verdict, _) -> {
            switch (verdict) {
              case null ->
                  whenFailed.accept(AuditedCommand.NOT_CONFIRMED + ": check it with CONFIG GET");
              case Verdict.Accepted _ -> await(whenFailed, next);
              case Verdict.NotFound(String why) -> whenFailed.accept(why);
              case Verdict.Impossible(String why) -> whenFailed.accept(why);
            }
          });
    }

    private void await(Consumer<String> whenFailed, Runnable next) {
      String why = "the cluster has the value, but this node does not use it: see memdi settings";
      ClusterChange.await(isInForce, MAX_POLLS, PAUSE_MILLIS, next, () -> whenFailed.accept(why));
    }
  }

  private MemoryParameters() {}

  static EvictionPolicy policy(Call call) {
    return call.backend().live().eviction(keyspace(call));
  }

  /** The quota if there is one, and otherwise the node's limit. */
  static long limit(Call call) {
    long quota = keyspace(call).quota().bytes();
    return quota > 0 ? quota : call.backend().settings().limits().memory();
  }

  static Change changeLimit(Call call, long given) {
    Keyspace keyspace = keyspace(call);
    long before = keyspace.quota().bytes();
    long bytes = before == 0 && given == limit(call) ? 0 : given; // as CONFIG GET shows no quota
    Quota quota = new Quota(bytes, keyspace.quota().keys(), keyspace.quota().writesPerSecond());
    return new Change(
        LIMIT,
        bytes == 0 || (before > 0 && bytes > before) ? -1 : 1, // evicts nothing in between
        new AdminCommand.LimitKeyspace(keyspace.name(), quota),
        () -> keyspace(call).quota().bytes() == bytes);
  }

  /** Checks the values of one command together, and throws an {@link IllegalArgumentException}. */
  static void refuseTinyCache(Call call, Map<String, String> all) {
    String limit = all.getOrDefault(LIMIT, Long.toString(keyspace(call).quota().bytes()));
    long bytes = Long.parseLong(SettingTable.named(LIMIT).orElseThrow().parser().apply(limit));
    String policy = all.getOrDefault(POLICY, policy(call).text()).toLowerCase(Locale.ROOT);
    if (!EvictionPolicy.appliesTo(bytes)
        && EvictionPolicy.of(policy).filter(EvictionPolicy::evicts).isPresent()) {
      throw new IllegalArgumentException(
          "with eviction, maxmemory must be 0 or at least 1kb: is a unit missing?");
    }
  }

  private static Keyspace keyspace(Call call) {
    return call.backend().live().keyspace(call.router().keyspace());
  }
}
