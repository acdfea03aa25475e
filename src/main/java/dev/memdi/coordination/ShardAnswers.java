package dev.memdi.coordination;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.store.transaction.ShardQuestion;
import dev.memdi.table.layered.FetchedRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The answers that one batch has to its {@link ShardQuestion}s. Those on the use of keys stay for
 * all its runs, because a lock counts as a use.
 */
final class ShardAnswers {
  private static final int MOST_QUERY_BYTES = 1 << 20;

  private final FetchedRows.Waiter waiter;
  private final Map<ShardQuestion, Long> known = new HashMap<>();
  private final Set<ShardQuestion> missed = new LinkedHashSet<>();
  private List<ShardQuestion> asked = List.of();

  ShardAnswers(FetchedRows.Waiter waiter) {
    this.waiter = waiter;
  }

  /** The answer; or 0, and the run's result is worthless. */
  long to(ShardQuestion question) {
    Long answer = known.get(question);
    if (answer != null) {
      return answer;
    }
    missed.add(question);
    return waiter.awaitRows(false) ? to(question) : 0;
  }

  boolean hasMisses() {
    return !missed.isEmpty();
  }

  /** The query for the missed questions. Those that it has no room for are missed again. */
  Bytes takeQuery() {
    asked = new ArrayList<>();
    long bytes = 0;
    for (ShardQuestion question : missed) {
      if (bytes < MOST_QUERY_BYTES) {
        asked.add(question);
        bytes += 8 + question.name().length();
      }
    }
    missed.clear();
    return ShardQuestion.query(asked);
  }

  /** Takes the answer to the last query. */
  void add(Bytes answer) {
    ByteReader in = new ByteReader(answer);
    asked.forEach(question -> known.put(question, in.takeSigned()));
  }

  /** The shard was locked, and may have changed before that. */
  void forgetCounts() {
    known.keySet().removeIf(question -> question.kind() == ShardQuestion.Kind.COUNT);
  }
}
