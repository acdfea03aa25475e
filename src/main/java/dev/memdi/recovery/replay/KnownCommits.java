package dev.memdi.recovery.replay;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitDecision;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The batches that the log of a keyspace's first shard shows as committed. Only that shard commits
 * batches that change others. So these tell what another shard has yet to apply, and what it lacks.
 */
public final class KnownCommits {
  private static final int MAX_NAMED = 20;

  private final Map<BatchId, CommitDecision> decisions = new LinkedHashMap<>();
  private Optional<BatchId> last = Optional.empty();

  /** Call it after the first shard's snapshot, and after each of its entries. */
  public void note(ParticipantState home) {
    home.decision()
        .ifPresent(decision -> {
          last = Optional.of(decision.id());
          if (!decision.effects().isEmpty()) {
            decisions.put(decision.id(), decision);
          }
        });
  }

  /**
   * Unlocks a shard as a new coordinator would: with its effects, if the lock's batch is committed.
   *
   * @param shard counted within the keyspace
   */
  public void release(int shard, ShardReplay replay, Runnable progress) {
    replay
        .transactions()
        .lock()
        .ifPresent(lock -> {
          Optional<Bytes> effects =
              Optional.ofNullable(decisions.get(lock.id())).map(it -> it.effects().get(shard));
          var release = TransactionCodec.operation(new CommitMessage.Release(lock.id(), effects));
          while (replay.applyNext(release)) {
            progress.run();
          }
        });
  }

  /** Describes the committed batches that a shard lacks, after its {@link #release}. */
  public Optional<String> lackedBy(int shard, ParticipantState state) {
    List<ShardEffects> lacked = new ArrayList<>();
    for (CommitDecision decision : decisions.values()) {
      Bytes effects = decision.effects().get(shard);
      if (effects != null
          && state.released().map(done -> decision.id().isAfter(done.id())).orElse(true)) {
        lacked.add(ShardEffects.read(effects));
      }
    }
    lacked.removeIf(effects -> changed(effects).isEmpty());
    return lacked.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "lacks its part of %s of transactions, which changed %s"
                .formatted(batches(lacked.size()), named(lacked)));
  }

  /** Describes the batches that a shard has applied, although the first shard lacks them. */
  public Optional<String> aheadIn(ParticipantState state, List<Entry> entries) {
    if (state.released().filter(done -> isUnknown(done.id())).isEmpty()) {
      return Optional.empty();
    }
    List<ShardEffects> applied = new ArrayList<>();
    for (Entry entry : entries) {
      for (CommitMessage message : messagesIn(entry)) {
        if (message instanceof CommitMessage.Release release && isUnknown(release.id())) {
          release.effects().map(ShardEffects::read).ifPresent(applied::add);
        }
      }
    }
    String keys = named(applied);
    return Optional.of(
        "has its part of transactions that the keyspace's first shard lacks"
            + (keys.isEmpty() ? "" : ". Here they changed " + keys));
  }

  /** The last committed batch that has changed a shard. */
  public Optional<BatchId> lastIn(int shard) {
    return decisions.values().stream()
        .filter(decision -> decision.effects().containsKey(shard))
        .map(CommitDecision::id)
        .reduce((_, later) -> later);
  }

  /** The messages of coordinators in an entry. */
  public static List<CommitMessage> messagesIn(Entry entry) {
    List<CommitMessage> messages = new ArrayList<>();
    entry.forEachCommand(command -> {
      if (command instanceof LoggedCommand.Client client
          && client.write() instanceof Operation.Coordination(Bytes message)
          && !ReshardingCodec.isMessage(message)) {
        messages.add(TransactionCodec.readMessage(message));
      }
    });
    return messages;
  }

  /** Whether a batch of the first shard comes after all that it shows as committed. */
  public boolean isUnknown(BatchId id) {
    return id.home() == 0 && last.map(id::isAfter).orElse(true);
  }

  private static String batches(int count) {
    return count == 1 ? "1 batch" : count + " batches";
  }

  private static List<String> changed(ShardEffects effects) {
    List<String> keys = new ArrayList<>();
    if (!effects.flushed().isEmpty()) {
      keys.add("(all keys, by a flush)");
    }
    effects.writes().forEach(write -> keys.add(new Key(write.stored().key()).toString()));
    effects.sets().ifPresent(sets -> sets.keys().forEach(key -> keys.add(key.toString())));
    return keys;
  }

  private static String named(List<ShardEffects> batches) {
    SortedSet<String> keys = new TreeSet<>();
    batches.forEach(effects -> keys.addAll(changed(effects)));
    return keys.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (keys.size() > MAX_NAMED ? ", and %d more".formatted(keys.size() - MAX_NAMED) : "");
  }
}
