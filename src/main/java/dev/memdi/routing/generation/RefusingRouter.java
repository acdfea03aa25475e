package dev.memdi.routing.generation;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.routing.NodeRouter;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stands in for shards that were dropped, and refuses all requests. It reports the latest feature
 * level, so no feature check fails first.
 */
final class RefusingRouter extends NodeRouter {
  private final Keyspace keyspace;
  private final Refusal refusal;

  RefusingRouter(Keyspace keyspace, Refusal refusal) {
    this.keyspace = keyspace;
    this.refusal = refusal;
  }

  @Override
  public Keyspace keyspace() {
    return keyspace;
  }

  @Override
  public void freeze(FreezeChange change, Duration timeout, Consumer<Outcome> whenDone) {
    whenDone.accept(new Outcome.Refused(refusal));
  }

  @Override
  public int shardOf(Key key) {
    return HashSlot.shardOf(HashSlot.of(key), shards());
  }

  @Override
  public void submit(Submission submission) {
    submission.refuse(refusal);
  }

  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    whenDone.accept(new Changes(shard, from, from, false, List.of()));
  }

  @Override
  public void copies(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone) {
    whenDone.accept(new Copies(0, List.of()));
  }

  @Override
  public void raise(
      int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    whenDone.accept(Optional.of(refusal));
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    whenDone.accept(new ShardCopy.Opening.Refused(refusal));
  }

  @Override
  public void copyAll(
      Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
    whenRefused.accept(refusal);
  }
}
