package dev.memdi.edge.resp;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.routing.Router;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Decides where a batch must end. In an ordered batch, that is behind messages that wait for
 * earlier commands, since they are published when the whole batch is done.
 *
 * <p>The shards execute their parts of other batches in any order. After {@code HSET job} and
 * {@code LPUSH queue}, a worker must still find the hash. So a write to a list, a sorted set or a
 * stream waits for other kinds of writes to other shards.
 */
final class WriteOrder {
  private final Client client;
  private final Router router; // of the batch
  private final RespBackend backend;
  private final boolean ordered;
  private final List<Call> unplaced = new ArrayList<>(); // most batches never need their shards
  private final BitSet shards = new BitSet(); // of the writes that others wait for
  private boolean publishes;
  private boolean hasMessages;

  WriteOrder(Client client, Router router, RespBackend backend, boolean ordered) {
    this.router = router;
    this.client = client;
    this.backend = backend;
    this.ordered = ordered;
  }

  /**
   * Takes a command into the batch; false if it must begin the next one.
   *
   * @param allDone whether all earlier commands of the batch have their replies
   */
  boolean admits(Command command, List<Bytes> arguments, boolean allDone) {
    hasMessages |= command.isIn(Category.PUBSUB);
    if (hasMessages && command.isIn(Category.SCRIPTING)) {
      return false; // its messages, from another node, might overtake them
    }
    if (ordered) {
      publishes |= !allDone && command.isIn(Category.PUBSUB);
      return !publishes || command.isIn(Category.PUBSUB);
    }
    if (!command.has(Command.Flag.WRITE)
        || router.shards() == 1
        || client.transaction().isPresent()) {
      return true;
    }
    if (!mayFeedWorkers(command)) {
      unplaced.add(new Call(command, arguments, client, backend));
      return true;
    }
    return (unplaced.isEmpty() && shards.isEmpty())
        || !overtakes(new Call(command, arguments, client, backend));
  }

  private static boolean mayFeedWorkers(Command command) {
    return command.isIn(Category.LIST)
        || command.isIn(Category.SORTEDSET)
        || command.isIn(Category.GEO)
        || command.isIn(Category.STREAM);
  }

  private boolean overtakes(Call call) {
    unplaced.forEach(earlier -> shards.or(shardsOf(earlier)));
    unplaced.clear();
    if (shards.isEmpty()) {
      return false;
    }
    BitSet all = shardsOf(call);
    all.or(shards);
    return all.cardinality() > 1;
  }

  private BitSet shardsOf(Call call) {
    BitSet found = new BitSet();
    for (KeySpec.Use use : call.command().keys().find(call.words())) {
      // a name has the same shard in each database
      found.set(router.shardOf(new Key(call.argument(use.position()))));
    }
    return found;
  }
}
