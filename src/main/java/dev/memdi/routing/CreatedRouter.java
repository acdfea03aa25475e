package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The router of a keyspace that may be dropped, and created again under the same name. Clients may
 * keep it: it refuses requests while there is no such keyspace.
 */
public final class CreatedRouter implements Router {
  /** The refusal of the catalog's router while the node changes over to a rebuilt catalog. */
  public static final Refusal NO_CATALOG =
      new Refusal.Unavailable("this node has no copy of the rebuilt catalog yet");

  private record Present(Keyspace keyspace, @Nullable Router router) {}

  private volatile Present present;
  private volatile boolean replaced;

  public CreatedRouter(Router router) {
    this.present = new Present(router.keyspace(), router);
  }

  /** The keyspace has another quota. */
  public void changed(Keyspace keyspace) {
    present = new Present(keyspace, present.router());
  }

  /** The keyspace was dropped. */
  public void drop() {
    present = new Present(present.keyspace(), null);
  }

  /**
   * The keyspace was created again. Returns false if this router can't serve it, since keys have
   * other shards, or other nodes take its writes: a request may be under way for which the shard
   * was found before.
   */
  public boolean serve(Router again) {
    boolean isAlike = again.keyspace().isLeaderless() == keyspace().isLeaderless();
    if (again.shards() != shards() || !isAlike) {
      replaced = true;
      return false;
    }
    present = new Present(again.keyspace(), again);
    return true;
  }

  @Override
  public Keyspace keyspace() {
    return present.keyspace();
  }

  private Refusal refusal() {
    String name = keyspace().name();
    if (name.equals(Keyspace.SYSTEM)) {
      return NO_CATALOG;
    }
    return replaced
        ? Refusal.Invalid.otherKeyspace(name, shards())
        : Refusal.Invalid.noKeyspace(name);
  }

  @Override
  public void submit(Request request, Consumer<Outcome> whenDone) {
    Router router = present.router();
    if (router == null) {
      whenDone.accept(new Outcome.Refused(refusal()));
    } else {
      router.submit(request, whenDone);
    }
  }

  @Override
  public void submit(int shard, Request request, Consumer<Outcome> whenDone) {
    Router router = present.router();
    if (router == null) {
      whenDone.accept(new Outcome.Refused(refusal()));
    } else {
      router.submit(shard, request, whenDone);
    }
  }

  @Override
  public @Nullable Glance glance(int shard, Consistency consistency) {
    Router router = present.router();
    return router == null ? null : router.glance(shard, consistency);
  }

  @Override
  public Optional<KeyspaceSize> size() {
    return Optional.ofNullable(present.router()).flatMap(Router::size);
  }

  @Override
  public Optional<LeaderlessKeyspace> leaderless() {
    return Optional.ofNullable(present.router()).flatMap(Router::leaderless);
  }

  @Override
  public boolean isMemoryFull() {
    Router router = present.router();
    return router != null && router.isMemoryFull();
  }

  @Override
  public boolean isMemoryFull(int shard) {
    Router router = present.router();
    return router != null && router.isMemoryFull(shard);
  }

  @Override
  public int level() {
    Router router = present.router();
    return router == null ? ClusterView.Node.LATEST : router.level(); // else submit says why
  }

  @Override
  public int shardOf(Key key) {
    return HashSlot.shardOf(HashSlot.of(key), shards());
  }

  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    Router router = present.router();
    if (router == null) {
      whenDone.accept(new Changes(shard, from, from, false, List.of()));
    } else {
      router.changes(shard, prefix, from, whenDone);
    }
  }

  @Override
  public void copies(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone) {
    Router router = present.router();
    if (router == null) {
      whenDone.accept(new Copies(0, List.of()));
    } else {
      router.copies(key, voters, needed, timeout, whenDone);
    }
  }

  @Override
  public void raise(
      int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    Router router = present.router();
    if (router == null) {
      whenDone.accept(Optional.of(refusal()));
    } else {
      router.raise(shard, floor, timeout, whenDone);
    }
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    Router router = present.router();
    if (router == null) {
      whenDone.accept(new ShardCopy.Opening.Refused(refusal()));
    } else {
      router.copy(shard, whenDone);
    }
  }
}
