package dev.memdi.routing;

import dev.memdi.api.Assurance;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.raft.DirectReads;
import dev.memdi.store.PublishedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys of several shards on the caller's thread, if this node leads them all. It notes how
 * far each shard has applied its log, and then takes {@linkplain DirectReads linearizable views}.
 * If no view has a later entry, all keys had their values between these two steps. A view answers
 * no read of a locked key, so no transaction is seen in part.
 */
final class DirectMultiRead {
  private static final Assurance LINEARIZABLE = new Assurance.Linearizable();

  private final List<DirectReads> direct;
  private final long[] appliedBefore;
  private final DirectReads.@Nullable Glance[] glances;

  DirectMultiRead(List<DirectReads> direct) {
    this.direct = direct;
    this.glances = new DirectReads.Glance[direct.size()];
    this.appliedBefore = new long[direct.size()];
    for (int shard = 0; shard < appliedBefore.length; shard++) {
      appliedBefore[shard] = direct.get(shard).appliedIndex();
    }
  }

  /** The answer to reads that {@link DoubleRead#takes}, or null if that class must execute them. */
  @Nullable Outcome read(List<Operation.Read> reads, ExecRouting routing) {
    int[] shards = new int[reads.size()];
    for (int i = 0; i < shards.length; i++) { // check first, since a read counts as a key access
      shards[i] = routing.shardOf(reads.get(i).keys().getFirst());
      if (!hasView(shards[i])) {
        return null;
      }
    }
    List<Result> results = new ArrayList<>(shards.length);
    long bytes = 0;
    for (int i = 0; i < shards.length; i++) {
      Outcome outcome = Objects.requireNonNull(glances[shards[i]]).read(reads.get(i));
      if (!(outcome instanceof Outcome.Done(Result result, _))) {
        return null;
      }
      bytes += SizeEstimate.of(result);
      if (bytes > PublishedTable.LARGE_ANSWER) {
        return null;
      }
      results.add(result);
    }
    return new Outcome.Done(new Result.Many(results), LINEARIZABLE);
  }

  private boolean hasView(int shard) {
    if (glances[shard] == null) {
      glances[shard] = direct.get(shard).glance(Consistency.LINEARIZABLE);
    }
    DirectReads.Glance glance = glances[shard];
    return glance != null && glance.appliedIndex() == appliedBefore[shard];
  }
}
