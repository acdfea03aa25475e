package dev.memdi.edge.resp.command.server;

import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.edge.resp.command.KeyList;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.CommandException;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the keys of one slot at one point in time. There is no index by slot, so it reads a
 * snapshot of the whole shard, including values, from the leader.
 */
final class SlotKeys {
  private final int slot;
  private final Function<Bytes, Optional<Reply>> found;
  private final Supplier<Reply> atTheEnd;
  private final Consumer<Reply> whenDone;

  /**
   * @param found called for each key of the slot; returns the reply to stop the search
   * @param atTheEnd creates the reply after the last key
   */
  private SlotKeys(
      int slot,
      Function<Bytes, Optional<Reply>> found,
      Supplier<Reply> atTheEnd,
      Consumer<Reply> whenDone) {
    this.slot = slot;
    this.found = found;
    this.atTheEnd = atTheEnd;
    this.whenDone = whenDone;
  }

  static Plan count(Call call) {
    long slot = call.integer(2);
    if (!isSlot(slot)) {
      throw new CommandException("ERR Invalid slot");
    }
    return new Plan.Later(whenDone -> {
      AtomicLong count = new AtomicLong();
      new SlotKeys(
              (int) slot,
              key -> {
                count.incrementAndGet();
                return Optional.empty();
              },
              () -> Reply.integer(count.get()),
              whenDone)
          .begin(call.client().router());
    });
  }

  static Plan list(Call call) {
    long slot = call.integer(2);
    long limit = call.integer(3);
    if (!isSlot(slot) || limit < 0) {
      throw new CommandException("ERR Invalid slot or number of keys");
    }
    KeyList keys = KeyList.of(call);
    if (limit == 0) {
      return Plan.now(keys.reply());
    }
    return new Plan.Later(whenDone ->
        new SlotKeys((int) slot, key -> add(key, keys, limit), keys::reply, whenDone)
            .begin(call.client().router()));
  }

  private static Optional<Reply> add(Bytes key, KeyList keys, long limit) {
    if (!keys.add(key)) {
      return Optional.of(keys.tooLarge("ask for fewer"));
    }
    return keys.size() == limit ? Optional.of(keys.reply()) : Optional.empty();
  }

  private static boolean isSlot(long number) {
    return number >= 0 && number < HashSlot.SLOTS;
  }

  private void begin(Router router) {
    router.copy(
        HashSlot.shardOf(slot, router.shards()),
        opening -> {
          switch (opening) {
            case ShardCopy.Opening.Opened(ShardCopy snapshot) -> next(snapshot);
            case ShardCopy.Opening.Refused(Refusal refusal) ->
                whenDone.accept(Reply.error(Errors.line(refusal)));
          }
        });
  }

  private void next(ShardCopy snapshot) {
    snapshot.next(next -> {
      switch (next) {
        case ShardCopy.Next.Page(List<Result.Entry> page, boolean collections, boolean last) -> {
          List<Result.Entry> entries = collections ? CollectionPart.firstOf(page) : page;
          Optional<Reply> answer = search(entries);
          if (last || answer.isPresent()) {
            snapshot.close();
            whenDone.accept(answer.orElseGet(atTheEnd));
          } else {
            next(snapshot);
          }
        }
        case ShardCopy.Next.Lost(String why) -> whenDone.accept(Reply.error("CLUSTERDOWN " + why));
      }
    });
  }

  private Optional<Reply> search(List<Result.Entry> entries) {
    for (Result.Entry entry : entries) {
      if (HashSlot.of(entry.key()) == slot) {
        Optional<Reply> answer = found.apply(entry.key().bytes());
        if (answer.isPresent()) {
          return answer;
        }
      }
    }
    return Optional.empty();
  }
}
