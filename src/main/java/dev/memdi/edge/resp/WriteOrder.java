package dev.memdi.edge.resp;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.RespBackend;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Decides where a batch must end, since its shards execute their parts in any order. After {@code
 * HSET job} and {@code LPUSH queue}, a worker must find the hash. So a write to a list, a sorted
 * set or a stream waits for other kinds of writes to other shards. With {@code
 * memdi.node.resp.ordered-writes}, each write waits for all writes to other shards.
 */
final class WriteOrder {
  private final Client client;
  private final RespBackend backend;
  private final boolean ordersAll;
  private final List<Call> unplaced = new ArrayList<>(); // most batches never need their shards
  private final BitSet shards = new BitSet(); // of the writes that others wait for

  WriteOrder(Client client, RespBackend backend) {
    this.client = client;
    this.backend = backend;
    this.ordersAll = backend.settings().node().resp().orderedWrites();
  }

  /** Takes a command into the batch; false if it must begin the next one. */
  boolean admits(Command command, List<Bytes> words) {
    if (!command.has(Command.Flag.WRITE)
        || client.router().shards() == 1
        || client.transaction().isPresent()) {
      return true;
    }
    boolean waits = ordersAll || mayFeedWorkers(command);
    if (waits && !ordersAll && unplaced.isEmpty() && shards.isEmpty()) {
      return true;
    }
    Call call = new Call(command, words, client, backend);
    if (waits && overtakes(call)) {
      return false;
    }
    if (ordersAll || !waits) {
      unplaced.add(call);
    }
    return true;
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

  private static BitSet shardsOf(Call call) {
    BitSet found = new BitSet();
    for (KeySpec.Use use : call.command().keys().find(call.words())) {
      // a name has the same shard in each database
      found.set(call.shardOf(new Key(call.word(use.position()))));
    }
    return found;
  }
}
