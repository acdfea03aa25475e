package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The router of a keyspace that may be dropped, and created again under the same name. Clients may
 * keep it: it refuses requests while there is no such keyspace.
 */
public final class CreatedRouter extends ForwardingRouter {
  /** The refusal of the catalog's router while the node changes over to a rebuilt catalog. */
  public static final Refusal NO_CATALOG =
      new Refusal.Unavailable("this node has no replica of the rebuilt catalog yet");

  private record Present(Keyspace keyspace, Router router) {}

  private volatile Present present;
  private volatile boolean replaced;

  public CreatedRouter(Router router) {
    this.present = new Present(router.keyspace(), router);
  }

  /** The keyspace has another quota. */
  public void changed(Keyspace keyspace) {
    if (present.router() instanceof KeyspaceRouter generations) {
      generations.changed(keyspace);
    }
    present = new Present(keyspace, present.router());
  }

  /** The keyspace was dropped. */
  public void drop() {
    present = new Present(keyspace(), new Dropped());
  }

  /**
   * Serves the keyspace that was created again, if possible. Returns false if the number of shards
   * or the mode has changed: a request in flight may have been routed by the old layout.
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
  protected Router delegate() {
    return present.router();
  }

  @Override
  public Keyspace keyspace() {
    Present now = present;
    return now.router() instanceof KeyspaceRouter generations
        ? generations.keyspace()
        : now.keyspace();
  }

  @Override
  protected Router around(Router view) {
    return present.router() instanceof KeyspaceRouter ? view : this;
  }

  /** Refuses all requests. It reports the latest feature level, so no feature check fails first. */
  private final class Dropped implements Router {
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
    public Keyspace keyspace() {
      return present.keyspace();
    }

    @Override
    public int shardOf(Key key) {
      return HashSlot.shardOf(HashSlot.of(key), shards());
    }

    @Override
    public void submit(Request request, Consumer<Outcome> whenDone) {
      whenDone.accept(new Outcome.Refused(refusal()));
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
      whenDone.accept(Optional.of(refusal()));
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      whenDone.accept(new ShardCopy.Opening.Refused(refusal()));
    }

    @Override
    public void copyAll(
        Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
      whenRefused.accept(refusal());
    }
  }
}
