package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.Popped;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.core.log.LogPosition;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A router that passes every call to another one. Subclasses override what they change. */
public abstract class ForwardingRouter implements Router {
  /** The router that takes the next call. */
  protected abstract Router delegate();

  /** This wrapper around a view of its delegate. */
  protected abstract Router around(Router view);

  @Override
  public Router pinned() {
    return around(delegate().pinned());
  }

  @Override
  public Optional<Router> pinnedAt(int first) {
    return delegate().pinnedAt(first).map(this::around);
  }

  @Override
  public ShardGeneration initial() {
    return delegate().initial();
  }

  @Override
  public NavigableSet<Integer> generations() {
    return delegate().generations();
  }

  @Override
  public void continueAfter(ShardGeneration ended, Consumer<Optional<Continuation>> whenDone) {
    delegate().continueAfter(ended, whenDone);
  }

  @Override
  public void submit(Submission submission) {
    delegate().submit(submission);
  }

  @Override
  public void block(BlockingCall call) {
    delegate().block(call);
  }

  @Override
  public void report(List<Popped> pops, Delivery delivery) {
    delegate().report(pops, delivery);
  }

  @Override
  public void readOwnReplica(
      int shard, Operation.Read read, Duration timeout, Consumer<Outcome> whenDone) {
    delegate().readOwnReplica(shard, read, timeout, whenDone);
  }

  @Override
  public @Nullable Glance glance(int shard, Consistency consistency) {
    return delegate().glance(shard, consistency);
  }

  @Override
  public Keyspace keyspace() {
    return delegate().keyspace();
  }

  @Override
  public int shards() {
    return delegate().shards();
  }

  @Override
  public int shardOf(Key key) {
    return delegate().shardOf(key);
  }

  @Override
  public boolean isMemoryFull() {
    return delegate().isMemoryFull();
  }

  @Override
  public Room room(int shard) {
    return delegate().room(shard);
  }

  @Override
  public Optional<Refusal.Busy> lackOfRoom(IntStream shards) {
    return delegate().lackOfRoom(shards);
  }

  @Override
  public boolean knowsCluster() {
    return delegate().knowsCluster();
  }

  @Override
  public int level() {
    return delegate().level();
  }

  @Override
  public Optional<KeyspaceSize> size() {
    return delegate().size();
  }

  @Override
  public Optional<LeaderlessKeyspace> leaderless() {
    return delegate().leaderless();
  }

  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    delegate().changes(shard, prefix, from, whenDone);
  }

  @Override
  public long lastChange(int shard) {
    return delegate().lastChange(shard);
  }

  @Override
  public void changedKeys(int shard, long from, ChangeDetail detail, Consumer<Changes> whenDone) {
    delegate().changedKeys(shard, from, detail, whenDone);
  }

  @Override
  public void copies(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone) {
    delegate().copies(key, voters, needed, timeout, whenDone);
  }

  @Override
  public void raise(
      int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    delegate().raise(shard, floor, timeout, whenDone);
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    delegate().copy(shard, whenDone);
  }

  @Override
  public void readLog(
      int shard, long reader, LogPosition after, int maxBytes, Consumer<LogPage> whenDone) {
    delegate().readLog(shard, reader, after, maxBytes, whenDone);
  }

  @Override
  public void copyAll(
      Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
    delegate().copyAll(timeout, whenOpen, whenRefused);
  }

  @Override
  public void freeze(FreezeChange change, Duration timeout, Consumer<Outcome> whenDone) {
    delegate().freeze(change, timeout, whenDone);
  }

  @Override
  public CompletionStage<Optional<Freeze.State>> freezeState() {
    return delegate().freezeState();
  }
}
