package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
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

/**
 * Executes operations on one keyspace. Never blocks. Callbacks run on a thread of the store, or on
 * the caller's before the call returns if this node can answer at once. Shards are numbered from 0
 * here; their number in the cluster is higher by {@link Keyspace#first}.
 */
public interface Router {
  /** Executes a request, and completes it exactly once, at the latest at its timeout. */
  void submit(Submission submission);

  /** A request as the node makes them for itself: linearizable, and acknowledged by a quorum. */
  static Request ownRequest(Operation operation, Duration timeout) {
    return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, timeout);
  }

  /** Submits a request with the default options. */
  default void submit(Request request, Consumer<Outcome> whenDone) {
    submit(new Submission(request, whenDone));
  }

  /**
   * Like {@link #submit(Request, Consumer)}, for a request whose keys all lie in {@code shard}. The
   * caller has checked that.
   */
  default void submit(int shard, Request request, Consumer<Outcome> whenDone) {
    submit(new Submission(request, whenDone).inShard(shard));
  }

  /**
   * Executes a blocking command, which waits until it finds something, its own timeout passes or it
   * is cancelled. It keeps waiting if its shard has no leader.
   */
  void block(BlockingCall call);

  /**
   * Reports the delivery status of the replies to pops, given in the order in which they happened.
   * An edge must report each pop that has a ticket: its shard keeps the elements until then.
   */
  void report(List<Popped> pops, Delivery delivery);

  /**
   * Reads the replica of {@code shard} on this node, which may be stale. It never asks another
   * node, and refuses with {@link Refusal.Unavailable#NO_REPLICA} if there is no such replica.
   */
  void readOwnReplica(int shard, Operation.Read read, Duration timeout, Consumer<Outcome> whenDone);

  /** Direct reads of single keys from one state of a shard on this node. */
  interface Glance {
    /** Returns null if this node can't answer; use {@link #submit} then. */
    @Nullable Outcome read(Operation.Read read);
  }

  /**
   * Returns direct access to a shard's state on this node; null if other nodes must be asked. It is
   * valid only for reads that clients sent before this call.
   */
  @Nullable Glance glance(int shard, Consistency consistency);

  Keyspace keyspace();

  /** Whether each shard has a leader, which transactions, scripts and most commands need. */
  default boolean hasLeaders() {
    return !keyspace().isLeaderless();
  }

  /**
   * Whether any shard has no heap or disk for more data, as far as this node knows. A node without
   * a replica of a shard does not know. The shard's leader decides whether a write is refused.
   */
  boolean isMemoryFull();

  /**
   * The lowest {@link ClusterView.Node#level} in the cluster, which limits what a log may hold.
   * Until this node {@link #knowsCluster}, it is the lowest level that a member can have.
   */
  int level();

  /** Whether this node has joined its cluster, so that {@link #level} is certain. */
  boolean knowsCluster();

  /** Whether that shard has heap and disk for more data, as in {@link #isMemoryFull()}. */
  Room room(int shard);

  /** The refusal for a write that adds data to these shards, if one of them is full. */
  default Optional<Refusal.Busy> lackOfRoom(IntStream shards) {
    return shards
        .mapToObj(this::room)
        .filter(room -> room != Room.FREE)
        .findFirst()
        .map(Room::refusal);
  }

  /** Number of shards of the keyspace. */
  default int shards() {
    return keyspace().shards();
  }

  /**
   * The size of the keyspace if this node has all of its data; empty if the data are divided among
   * the nodes.
   */
  Optional<KeyspaceSize> size();

  /** The settings of a keyspace without leaders; empty if it has leaders. */
  Optional<LeaderlessKeyspace> leaderless();

  /** The shard of a key. */
  int shardOf(Key key);

  /**
   * Asks a replica of {@code shard} once for the changes after revision {@code from} to keys that
   * start with {@code prefix}. Answers at once if there are later revisions, else when there are
   * or, after some seconds, with an empty page. In either case continue from {@link Changes#next},
   * which never splits the changes of one revision.
   *
   * <p>The page has a gap if the history does not hold {@code from}. With {@code from} = 0, the
   * answer is an empty page whose {@code next} is the present revision. If no replica can be
   * reached, it is an empty page with {@code next} = {@code from}, after some time.
   */
  void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone);

  /**
   * Like {@link #changes} of all keys, for a caller that needs no values. The events may lack them,
   * so that a small change of a long string costs little. Their causes include the creation of
   * keys.
   */
  void changedKeys(int shard, long from, ChangeDetail detail, Consumer<Changes> whenDone);

  /**
   * Reads a key from each replica of its shard separately. Answers when {@code needed} replicas
   * have answered, or at the timeout with fewer.
   *
   * @param voters the names of the nodes that hold the replicas
   */
  void copies(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone);

  /**
   * Makes all later revisions of {@code shard} higher than {@code floor}, for a restore. Calls
   * {@code whenDone} when that is committed, or with the reason why it is not. Only for keyspaces
   * with leaders.
   */
  void raise(int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone);

  /**
   * Opens a snapshot of {@code shard} that includes every write done before this call, without
   * expired keys. The caller must close it.
   */
  void copy(int shard, Consumer<ShardCopy.Opening> whenDone);

  /**
   * Opens snapshots of all shards at one point in time, as a transaction would read them. They stay
   * open while any of them is read, and the caller must close each. The refusal is {@link
   * Refusal.CrossShard} if the keyspace has no transactions over shards; use {@link #copy} then.
   */
  void copyAll(Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused);

  /**
   * Changes whether all shards serve clients. If the outcome is done, each shard has applied the
   * change. Only the node's own routers can do this, and not those that clients get.
   */
  void freeze(FreezeChange change, Duration timeout, Consumer<Outcome> whenDone);

  /** Whether the keyspace serves clients, by a replica of each shard. Empty if none answers. */
  CompletionStage<Optional<Freeze.State>> freezeState();

  /**
   * Asks the leader of {@code shard} once for about {@code maxBytes} of the committed entries after
   * a position. It is for memdi's archiver.
   *
   * @param reader the same number in all requests of one archiver
   */
  void readLog(int shard, long reader, LogPosition after, int maxBytes, Consumer<LogPage> whenDone);

  /** The revision of the last change that this node's replica has applied; 0 if none is known. */
  long lastChange(int shard);

  /**
   * A view of the serving generation, for code that uses the numbers of shards. Its shards never
   * change, and its requests are forwarded once they are retired.
   */
  Router pinned();

  /** A view of the generation with this first shard; empty if this node does not run it. */
  Optional<Router> pinnedAt(int first);

  /**
   * Finds where a watch continues that has read all of a generation. If that is retired, this node
   * serves a later one by then. If it is open or dropped, the answer is the present of the serving
   * generation. It is empty if a shard does not answer in time.
   */
  void continueAfter(ShardGeneration generation, Consumer<Optional<Continuation>> whenDone);

  /** The generation with which the keyspace was created. It identifies the keyspace for good. */
  ShardGeneration initial();

  /** The first shard of each generation that this node runs; empty if there can be only one. */
  NavigableSet<Integer> generations();
}
