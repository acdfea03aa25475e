package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ReshardingRules.Rule;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.SessionMarks;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.store.load.LoadApplier;
import dev.memdi.table.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A shard's side of a resharding: it has the {@link ShardLifecycle}, and applies the messages. */
final class ReshardingState {
  private final ReshardingRules rules;
  private final Table table;
  private final Sessions sessions;
  private final UnconfirmedPops pops;
  private final History history;
  private final WriteTransaction transaction;
  private ShardLifecycle lifecycle = ShardLifecycle.INITIAL;
  private LoadApplier.Listener loads = (_, _) -> {};

  ReshardingState(
      ReshardingRules rules,
      Table table,
      Sessions sessions,
      UnconfirmedPops pops,
      History history,
      WriteTransaction transaction) {
    this.rules = rules;
    this.table = table;
    this.sessions = sessions;
    this.pops = pops;
    this.history = history;
    this.transaction = transaction;
  }

  void reportLoadsTo(LoadApplier.Listener listener) {
    loads = listener;
  }

  ShardLifecycle lifecycle() {
    return lifecycle;
  }

  void restore(ShardLifecycle restored) {
    lifecycle = restored;
  }

  /**
   * A loaded key must stay, since its source may extend the TTL and then sends only changed rows.
   */
  boolean expiresKeys() {
    return lifecycle.isOpen()
        || (lifecycle.isLoading() && !rules.follows(Rule.LOADING_KEYS_DO_NOT_EXPIRE));
  }

  /** Whether an operation must wait until the shard is opened. Replay depends on each answer. */
  boolean awaitsOpening(Operation operation) {
    if (!lifecycle.isLoading()) {
      return false;
    }
    return operation instanceof Operation.Coordination(Bytes message)
        ? !ReshardingCodec.isMessage(message)
        : KeyUses.anyMatch(operation, (_, use) -> use != KeyUses.Use.UNKNOWN);
  }

  /** Whether an operation belongs to the successor. Replay depends on each answer. */
  boolean refuses(Operation operation) {
    return lifecycle.isRetired()
        && switch (operation) {
          case Operation.Coordination _, Operation.Fetch _ -> false;
          case Operation.Read _ -> rules.follows(Rule.RETIRED_SHARDS_REFUSE_READS);
          case Operation.Write write -> PopReceipt.of(Popped.stepsOf(write)) == null;
        };
  }

  Outcome refusal() {
    return new Outcome.Refused(Retirement.refusal(lifecycle.successor().orElseThrow()));
  }

  /**
   * The outcome of a write at a retired shard. A retirement is final, so its refusal need not be
   * stored. The session stays as it is: its mark must not rise, and it must become idle.
   */
  Outcome storedOrRefusal(long incarnation, long sequence) {
    Outcome stored = sessions.settledOutcome(incarnation, sequence);
    return stored != null && rules.follows(Rule.STORED_OUTCOME_PRECEDES_REFUSAL)
        ? stored
        : refusal();
  }

  boolean forbids(ShardGeneration successor) {
    return lifecycle.hasCancelled(successor) && rules.follows(Rule.CANCEL_FORBIDS_RETIREMENT);
  }

  void retire(ShardGeneration successor) {
    lifecycle = lifecycle.retire(successor);
  }

  Result answerQuery(long appliedIndex, long shardTime) {
    return new ShardStatus(lifecycle, appliedIndex, shardTime, sessions.marks(), pops.size())
        .toResult();
  }

  Outcome apply(ReshardingMessage message, WriteBounds.Room room, long index, long stamp) {
    // an interruption must undo no earlier write
    transaction.begin(WriteBounds.WIDEST, index, stamp);
    transaction.noteCommands();
    switch (message) {
      case ReshardingMessage.BeginLoading() ->
          lifecycle = table.count() == 0 ? lifecycle.beginLoading() : lifecycle;
      case ReshardingMessage.Load load -> {
        Refusal refusal = load(load, room, index);
        if (refusal != null) {
          return new Outcome.Refused(refusal);
        }
      }
      case ReshardingMessage.Open() -> open(index);
      case ReshardingMessage.Cancel(ShardGeneration successor) ->
          lifecycle = lifecycle.cancel(successor);
      case ReshardingMessage.CloseSessions(List<Long> closed) ->
          closed.stream().filter(ClientSession::is).forEach(sessions::forget);
      case ReshardingMessage.CommitTime() -> {}
    }
    return WriteTransaction.done(
        new ShardStatus(lifecycle, index, stamp, SessionMarks.NONE, pops.size()).toResult());
  }

  private void open(long index) {
    if (lifecycle.isLoading()) {
      LoadApplier.finish(table);
      history.restart(index + 1); // only the previous generation knows the earlier changes
    }
    lifecycle = lifecycle.open(index);
  }

  /** Returns null if the shard has the load afterwards. */
  private @Nullable Refusal load(ReshardingMessage.Load load, WriteBounds.Room room, long index) {
    long next = lifecycle.lastLoad(load.source()) + 1;
    if (!lifecycle.isLoading() || load.number() < next) {
      if (!rules.follows(Rule.LATE_LOADS_ARE_IGNORED)) {
        applyRows(load, index);
      }
      return lifecycle.isLoading()
          ? null
          : RefusalKind.OTHER.with(
              "the new shard is not loading: it was opened, or has lost its data");
    }
    if (load.number() > next) {
      return RefusalKind.OTHER.with(
          "the new shard lacks load %d of shard %d".formatted(next, load.source()));
    }
    if (room == WriteBounds.Room.FULL || room == WriteBounds.Room.DISK_FULL) {
      return room.refusal(); // a quota counts only the serving generation
    }
    applyRows(load, index);
    lifecycle = lifecycle.loaded(load.source(), load.number());
    return null;
  }

  private void applyRows(ReshardingMessage.Load load, long index) {
    transaction.budget().spend(load.rows().length() / 16); // first, since nothing undoes a load
    LoadApplier.apply(load.rows(), table, index, rules, loads);
  }
}
