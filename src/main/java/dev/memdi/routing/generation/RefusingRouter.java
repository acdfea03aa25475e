package dev.memdi.routing.generation;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.command.Popped;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.OneGenerationRouter;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stands in for shards that do not exist, such as dropped ones, and refuses all requests. */
public final class RefusingRouter extends OneGenerationRouter {
  private final Keyspace keyspace;
  private final Refusal refusal;

  public RefusingRouter(Keyspace keyspace, Refusal refusal) {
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
    return HashSlot.shardOf(key, shards());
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

  @Override
  public @Nullable Glance glance(int shard, Consistency consistency) {
    return null;
  }

  @Override
  public boolean isMemoryFull() {
    return false;
  }

  @Override
  public Room room(int shard) {
    return Room.FREE;
  }

  @Override
  public int level() {
    return ClusterView.Node.LATEST;
  }

  @Override
  public boolean knowsCluster() {
    return true;
  }

  @Override
  public long lastChange(int shard) {
    return 0;
  }

  @Override
  public void changedKeys(int shard, long from, ChangeDetail detail, Consumer<Changes> whenDone) {
    changes(shard, Bytes.EMPTY, from, whenDone);
  }

  @Override
  public CompletionStage<Optional<Freeze.State>> freezeState() {
    return CompletableFuture.completedFuture(Optional.of(Freeze.State.OPEN));
  }

  @Override
  public void block(BlockingCall call) {
    submit(call.request(), call::complete);
  }

  @Override
  public void report(List<Popped> pops, Delivery delivery) {
    // No shard is left that keeps the elements.
  }

  @Override
  public void readOwnReplica(
      int shard, Operation.Read read, Duration timeout, Consumer<Outcome> whenDone) {
    whenDone.accept(new Outcome.Refused(Refusal.Unavailable.NO_REPLICA));
  }

  @Override
  public void readLog(
      int shard, long reader, LogPosition after, int maxBytes, Consumer<LogPage> whenDone) {
    whenDone.accept(LogPage.of(LogPage.Status.SILENT));
  }
}
