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
 * Decides where an unordered batch must end. The shards execute their parts in any order. After
 * {@code HSET job} and {@code LPUSH queue}, a worker must still find the hash. So a write to a
 * list, a sorted set or a stream waits for other kinds of writes to other shards.
 */
final class WriteOrder {
  private final Client client;
  private final Router router; // of the batch
  private final RespBackend backend;
  private final List<Call> unplaced = new ArrayList<>(); // most batches never need their shards
  private final BitSet shards = new BitSet(); // of the writes that others wait for

  WriteOrder(Client client, Router router, RespBackend backend) {
    this.router = router;
    this.client = client;
    this.backend = backend;
  }

  /** Takes a command into the batch; false if it must begin the next one. */
  boolean admits(Command command, List<Bytes> arguments) {
    if (!command.has(Command.Flag.WRITE) || router.shards() == 1) {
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
