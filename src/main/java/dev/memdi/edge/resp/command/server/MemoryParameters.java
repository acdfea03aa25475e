package dev.memdi.edge.resp.command.server;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.TuningParameters;
import dev.memdi.routing.Administration.Verdict;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Redis' {@code maxmemory} and {@code maxmemory-policy}: the quota of bytes and the eviction policy
 * of a client's keyspace. The catalog has both, so a change applies to all nodes.
 */
final class MemoryParameters {
  static final String LIMIT = "maxmemory";
  static final String POLICY = "maxmemory-policy";

  private static final int POLL_MILLIS = 5;
  private static final int MOST_POLLS = 400;

  /** A change of the catalog, its place in the order, and the test whether it is in force here. */
  record Change(String name, int rank, AdminCommand command, BooleanSupplier isInForce) {
    /** Completes with the reason if it has failed. Otherwise a {@code CONFIG GET} then sees it. */
    CompletionStage<Optional<String>> run(Call call) {
      // Otherwise this node may be behind. A leaderless keyspace takes no quota, not even 0.
      if (keyspace(call).isLeaderless() && isInForce.getAsBoolean()) {
        return CompletableFuture.completedFuture(Optional.empty());
      }
      return call.client()
          .node()
          .administration()
          .execute(command)
          .thenCompose(verdict ->
              switch (verdict) {
                case Verdict.Accepted _ -> await(MOST_POLLS);
                case Verdict.NotFound(String why) ->
                    CompletableFuture.completedFuture(Optional.of(why));
                case Verdict.Impossible(String why) ->
                    CompletableFuture.completedFuture(Optional.of(why));
              })
          .exceptionally(
              _ -> Optional.of("the cluster has not confirmed it: check it with CONFIG GET"));
    }

    private CompletionStage<Optional<String>> await(int polls) {
      if (isInForce.getAsBoolean()) {
        return CompletableFuture.completedFuture(Optional.empty());
      }
      return polls == 0
          ? CompletableFuture.completedFuture(
              Optional.of(
                  "the cluster has the value, but this node does not use it: see memdi settings"))
          : new CompletableFuture<Integer>()
              .completeOnTimeout(polls - 1, POLL_MILLIS, TimeUnit.MILLISECONDS)
              .thenCompose(this::await);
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

  /**
   * Checks a new value, beside {@code all} of the same command.
   *
   * @throws IllegalArgumentException with Redis' reason, if it is invalid
   */
  static Change change(Call call, String name, String text, Map<String, String> all) {
    refuseTinyCache(call, all);
    Keyspace keyspace = keyspace(call);
    String lower = text.toLowerCase(Locale.ROOT);
    if (name.equals(POLICY)) {
      EvictionPolicy policy =
          EvictionPolicy.of(lower)
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "argument(s) must be one of the following: " + EvictionPolicy.texts()));
      return new Change(
          name,
          0,
          new AdminCommand.ChangeSetting(
              LiveSettings.evictionKey(keyspace.name()), Optional.of(lower)),
          () -> policy(call) == policy);
    }
    long given = Long.parseLong(TuningParameters.bytes(lower));

    long before = keyspace.quota().bytes();
    long bytes = before == 0 && given == limit(call) ? 0 : given; // as CONFIG GET shows no quota
    Quota quota = new Quota(bytes, keyspace.quota().keys(), keyspace.quota().writesPerSecond());
    return new Change(
        name,
        bytes == 0 || (before > 0 && bytes > before) ? -1 : 1, // evicts nothing in between
        new AdminCommand.LimitKeyspace(keyspace.name(), quota),
        () -> keyspace(call).quota().bytes() == bytes);
  }

  private static void refuseTinyCache(Call call, Map<String, String> all) {
    String limit = all.getOrDefault(LIMIT, Long.toString(keyspace(call).quota().bytes()));
    long bytes = Long.parseLong(TuningParameters.bytes(limit.toLowerCase(Locale.ROOT)));
    String policy = all.getOrDefault(POLICY, policy(call).text()).toLowerCase(Locale.ROOT);
    if (!EvictionPolicy.appliesTo(bytes)
        && EvictionPolicy.of(policy).filter(EvictionPolicy::evicts).isPresent()) {
      throw new IllegalArgumentException(
          "with eviction, maxmemory must be 0 or at least 1kb: is a unit missing?");
    }
  }

  private static Keyspace keyspace(Call call) {
    return call.backend().live().keyspace(call.client().router().keyspace());
  }
}
