package dev.memdi.raft.request;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a leader has offered to followers, but not committed yet. Their clients may have
 * their answers, so a linearizable read of their keys must wait. Thread-safe.
 */
public final class OfferedEntries implements KeyUses.Match {
  public static final OfferedEntries NONE =
      new OfferedEntries(SafetyRules.RAFT, 0, 0, 0, List.of());

  /** Beyond this, it is cheaper to wait than to look for the keys. */
  private static final long MAX_BYTES = 16 << 10;

  private static final int FILTER_BITS = 4096;

  private final SafetyRules rules;
  private final long commit;
  private final long offered;
  private final long stamp; // of the oldest entry
  private final List<KeyFilter> filters; // empty if the entries are too large

  private OfferedEntries(
      SafetyRules rules, long commit, long offered, long stamp, List<KeyFilter> filters) {
    this.rules = rules;
    this.commit = commit;
    this.offered = offered;
    this.stamp = stamp;
    this.filters = filters;
  }

  /** Returns the entries after a step of the core. Call it after each one. */
  public OfferedEntries after(RaftCore core) {
    if (!core.isLeader() || core.offered() <= core.commit()) {
      return NONE;
    }
    if (core.commit() == commit && core.offered() == offered) {
      return this;
    }
    List<KeyFilter> next = new ArrayList<>();
    if (core.log().bytesAfter(core.commit()) <= MAX_BYTES) {
      for (KeyFilter known : filters) {
        if (known.entry.first() > core.commit()) {
          next.add(known);
        }
      }
      for (Entry entry :
          core.log().between(next.isEmpty() ? core.commit() : offered, core.offered())) {
        next.add(new KeyFilter(entry, core.rules()));
      }
    }
    Entry oldest =
        next.isEmpty()
            ? core.log().entriesFrom(core.commit() + 1, 1).getFirst()
            : next.getFirst().entry;
    return new OfferedEntries(core.rules(), core.commit(), core.offered(), oldest.stamp(), next);
  }

  /** The age of the oldest entry, rounded up; zero if there is none. */
  public Duration age(long shardTime) {
    return offered > commit ? Duration.ofMillis(shardTime - stamp + 1) : Duration.ZERO;
  }

  /** Whether the result of a read may depend on these entries. */
  public boolean conflictWith(Operation.Read read) {
    return offered > commit && KeyUses.anyMatch(read, this);
  }

  @Override
  public boolean matches(Key key, KeyUses.Use use) {
    return switch (use) {
      case READ, WRITE, CHECK, MARK -> mayChange(key);
      case SCAN -> rules.scansAwaitOffers();
      case PATTERN, HISTORY, UNKNOWN -> true;
    };
  }

  private boolean mayChange(Key key) {
    int bit = bitOf(key);
    for (KeyFilter filter : filters) {
      if (filter.bits().get(bit)) {
        return true;
      }
    }
    return filters.isEmpty();
  }

  private static int bitOf(Key key) {
    return Math.floorMod(KeyUses.nameOf(key).hashCode(), FILTER_BITS);
  }

  /** The hashes of an entry's keys. The first reader computes them, so they cost writes nothing. */
  private static final class KeyFilter {
    private final Entry entry;
    private final SafetyRules rules;
    private volatile @Nullable BitSet bits; // never changed once it is here

    KeyFilter(Entry entry, SafetyRules rules) {
      this.entry = entry;
      this.rules = rules;
    }

    BitSet bits() {
      BitSet known = bits;
      if (known != null) {
        return known;
      }
      BitSet found = new BitSet(FILTER_BITS);
      entry.forEachCommand(command -> add(command, found));
      bits = found;
      return found;
    }

    private void add(LoggedCommand command, BitSet to) {
      if (command instanceof LoggedCommand.Client client
          && client.write() instanceof Operation.Coordination(var message)
          && TransactionCodec.edgeOf(message) != 0) {
        // Not its checks: all scripts check the key that caches their texts.
        Bytes encoded = TransactionCodec.readMessage(message).ownEffects().orElseThrow();
        ShardEffects effects = ShardEffects.read(encoded);
        effects.writes().forEach(write -> to.set(bitOf(new Key(write.stored().key()))));
        if (!effects.flushed().isEmpty()) {
          to.set(0, FILTER_BITS);
        }
        return;
      }
      List<Key> keys =
          command instanceof LoggedCommand.Client client
              ? rules.changedBy(client.write())
              : List.of();
      if (keys.isEmpty()) { // such as an expiry, or a part of a transaction
        to.set(0, FILTER_BITS);
      }
      keys.forEach(key -> to.set(bitOf(key)));
    }
  }
}
