package dev.memdi.coordination;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.store.transaction.ShardQuestion;
import dev.memdi.store.transaction.ShardQuestion.Kind;
import dev.memdi.table.layered.FetchedRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Caches a shard's answers to the {@link ShardQuestion}s of one batch. Those on the use of keys are
 * kept across reruns, which then need no further fetch.
 */
final class ShardAnswers {
  private static final int MAX_QUERY_BYTES = 1 << 20;

  private final FetchedRows.Waiter waiter;
  private final Map<ShardQuestion, ShardQuestion.Answer> known = new HashMap<>();
  private final Set<ShardQuestion> missed = new LinkedHashSet<>();
  private List<ShardQuestion> asked = List.of();

  ShardAnswers(FetchedRows.Waiter waiter) {
    this.waiter = waiter;
  }

  /**
   * Returns the answer. If it must be fetched first, returns none, and the run must be discarded.
   */
  ShardQuestion.Answer to(ShardQuestion question) {
    ShardQuestion.Answer answer = known.get(question);
    if (answer != null) {
      return answer;
    }
    missed.add(question);
    return waiter.awaitRows(false) ? to(question) : ShardQuestion.Answer.NONE;
  }

  boolean hasMisses() {
    return !missed.isEmpty();
  }

  /** Builds the query for the missed questions. Those beyond its size limit will miss again. */
  Bytes takeQuery() {
    asked = new ArrayList<>();
    long bytes = 0;
    for (ShardQuestion question : missed) {
      if (bytes < MAX_QUERY_BYTES) {
        asked.add(question);
        bytes += 8 + question.name().length();
      }
    }
    missed.clear();
    return ShardQuestion.query(asked);
  }

  /** Stores the response to the last query. */
  void add(Bytes answer) {
    ByteReader in = new ByteReader(answer);
    asked.forEach(question -> known.put(question, question.readAnswer(in)));
  }

  /** Drops the cached counts and draws, which may have changed before the shard was locked. */
  void forgetCounts() {
    known.keySet().removeIf(it -> it.kind() == Kind.COUNT || it.kind() == Kind.DRAW);
  }
}
