package dev.memdi.routing;

import java.util.Optional;

/** A question of a load balancer or an orchestrator that asks less than a node's readiness. */
public sealed interface Probe {
  /**
   * Whether clients should be sent to this node.
   *
   * @param keyspace the one that they use; empty if any will do
   */
  record Serving(Optional<String> keyspace) implements Probe {}

  /**
   * As {@link Serving}, but a node passes while it is being removed, or its disk fails. It still
   * executes requests.
   */
  record KnowsLeader(String keyspace) implements Probe {}

  /**
   * Whether the node is ready, apart from shards on disk that have lost their majority. They wait
   * for an operator, and a restart of the next node takes nothing from them.
   */
  record ReadyButForLostMajority() implements Probe {}
}
