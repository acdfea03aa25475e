package dev.memdi.admin;

import dev.memdi.api.Finding;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The state of a leaderless keyspace, as this node knows it without asking others. Thread-safe. */
public interface LeaderlessReport {
  String keyspace();

  /** The numbers of its partitions. */
  List<Integer> partitions();

  /** The number of its keys with a TTL; an estimate if this node lacks partitions. */
  long withTtl();

  /** Whether some node has no replica of some partition. */
  boolean isSpread();

  /** How far its partitions have read their logs, while any does. */
  Optional<String> progress();

  /** Whether this node takes writes with {@code ack=one}. */
  boolean takesWrites();

  /**
   * The problems of its logs and quorums.
   *
   * @param answers false for the name of a node that is known to be silent
   */
  List<Finding> findings(Predicate<String> answers);
}
