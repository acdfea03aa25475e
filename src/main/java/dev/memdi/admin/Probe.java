package dev.memdi.admin;

import java.util.Optional;

/** A health check for a load balancer or an orchestrator, other than readiness. */
public sealed interface Probe {
  /**
   * Whether clients should be sent to this node.
   *
   * @param keyspace the one that they use; empty if any will do
   */
  record Serving(Optional<String> keyspace) implements Probe {}

  /**
   * As {@link Serving}, but a node passes while it is being removed, is sick, or its disk fails. It
   * still executes requests.
   */
  record KnowsLeader(String keyspace) implements Probe {}

  /**
   * Whether the node is ready, apart from shards on disk that have lost their majority. They wait
   * for an operator, and restarting the next node does them no further harm.
   */
  record ReadyButForLostMajority() implements Probe {}

  /** Whether all keys are still served without this node. */
  record Stoppable() implements Probe {}
}
