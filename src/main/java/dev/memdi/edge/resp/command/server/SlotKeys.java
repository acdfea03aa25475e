package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.command.CommandException;
import dev.memdi.command.scan.KeyList;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the keys of one slot at one point in time. There is no index by slot, so it reads a
 * snapshot of the whole shard, including values, from the leader.
 *
 * @param wantsMore takes each key of the slot; returns false to end the search
 * @param reply creates the reply at the end of the search
 */
record SlotKeys(
    GuardedRouter router,
    int database,
    int slot,
    Predicate<Bytes> wantsMore,
    Supplier<Reply> reply,
    Consumer<Reply> whenDone) {
  static Plan count(Call call) {
    long slot = call.integer(2);
    refuseIf(!isSlot(slot), "Invalid slot");
    AtomicLong count = new AtomicLong();
    return plan(call, slot, _ -> count.incrementAndGet() > 0, () -> Reply.integer(count.get()));
  }

  static Plan list(Call call) {
    long slot = call.integer(2);
    long limit = call.integer(3);
    refuseIf(!isSlot(slot) || limit < 0, "Invalid slot or number of keys");
    KeyList keys = new KeyList(call.backend().live().limits().message());
    if (limit == 0) {
      return Plan.now(Reply.of(keys.reply()));
    }
    return plan(
        call,
        slot,
        key -> keys.add(key) && keys.size() < limit,
        () -> Reply.of(keys.fits() ? keys.reply() : keys.tooLarge("ask for fewer")));
  }

  private static Plan plan(
      Call call, long slot, Predicate<Bytes> wantsMore, Supplier<Reply> reply) {
    return new Plan.Later(whenDone ->
        new SlotKeys(call.router(), call.database(), (int) slot, wantsMore, reply, whenDone)
            .begin());
  }

  private static boolean isSlot(long number) {
    return number >= 0 && number < HashSlot.SLOTS;
  }

  private void begin() {
    GuardedRouter pinned = router.pinned();
    pinned.copyForNames(
        HashSlot.shardOf(slot, pinned.shards()),
        opening -> {
          switch (opening) {
            case ShardCopy.Opening.Opened(ShardCopy snapshot) -> next(snapshot);
            case ShardCopy.Opening.Refused(Refusal refusal)
                when Retirement.successorIn(refusal).isPresent() ->
                begin();
            case ShardCopy.Opening.Refused(Refusal refusal) ->
                whenDone.accept(Reply.error(CommandException.line(refusal)));
          }
        });
  }

  private void next(ShardCopy snapshot) {
    snapshot.next(next -> {
      switch (next) {
        case ShardCopy.Next.Page(List<Result.Entry> page, boolean collections, boolean last) -> {
          List<Result.Entry> entries = collections ? CollectionPart.firstOf(page) : page;
          if (!search(entries) || last) {
            snapshot.close();
            whenDone.accept(reply.get());
          } else {
            next(snapshot);
          }
        }
        case ShardCopy.Next.Lost(String why) -> whenDone.accept(Reply.error("CLUSTERDOWN " + why));
      }
    });
  }

  /** Returns whether to continue. */
  private boolean search(List<Result.Entry> entries) {
    for (Result.Entry entry : entries) {
      if (HashSlot.of(entry.key()) == slot
          && Database.of(entry.key()) == database
          && router.checks().lists(entry.key())
          && !wantsMore.test(Database.name(entry.key()))) {
        return false;
      }
    }
    return true;
  }
}
