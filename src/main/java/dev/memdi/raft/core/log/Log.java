package dev.memdi.raft.core.log;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A shard's log as an immutable value: the entries after {@code baseIndex}, up to which it is
 * compacted, and the active configuration.
 */
public final class Log {
  private final EntryRun entries;
  private final Base base;
  private final long configurationIndex;
  private final Configuration configuration;
  private final long lastIndex;
  private final long lastTerm;
  private final long lastStamp;
  private final long bytes;

  private Log(EntryRun entries, Base base, long configurationIndex, Configuration configuration) {
    this.entries = entries;
    this.base = base;
    this.configurationIndex = configurationIndex;
    this.configuration = configuration;
    EntryRun.Head newest = entries.isEmpty() ? null : entries.head(entries.size() - 1);
    this.lastIndex = newest == null ? base.index() : newest.last();
    this.lastTerm = newest == null ? base.term() : newest.term();
    this.lastStamp = newest == null ? base.stamp() : newest.stamp();
    this.bytes = entries.bytesFrom(0);
  }

  /** Describes the compacted part of a log. A snapshot must include this. */
  public record Base(long index, long term, long stamp, Configuration configuration) {}

  /** An empty log that starts after {@code base}. */
  public static Log startingAt(Base base) {
    return startingAt(base, EntryRun.empty());
  }

  static Log startingAt(Base base, EntryRun empty) {
    return new Log(empty, base, base.index(), base.configuration());
  }

  public Base base() {
    return base;
  }

  public long baseIndex() {
    return base.index();
  }

  public long lastIndex() {
    return lastIndex;
  }

  public long lastTerm() {
    return lastTerm;
  }

  public long lastStamp() {
    return lastStamp;
  }

  /** The newest configuration in the log, committed or not: the active one. */
  public Configuration configuration() {
    return configuration;
  }

  public long configurationIndex() {
    return configurationIndex;
  }

  /**
   * Whether this log knows the term of {@code index}: it is neither compacted (except for the base
   * itself) nor after the end.
   */
  public boolean holds(long index) {
    return index >= base.index() && index <= lastIndex();
  }

  /** The term of the entry that covers {@code index}, which must be in the log. */
  public long termAt(long index) {
    if (index == lastIndex) {
      return lastTerm;
    }
    return index == base.index() ? base.term() : headAt(index).term();
  }

  /** The last index up to {@code index} with a term up to {@code term}. For hints to the leader. */
  public long lastIndexWithin(long term, long index) {
    long at = Math.min(index, lastIndex());
    while (at > base.index() && termAt(at) > term) {
      at = headAt(at).first() - 1;
    }
    return at;
  }

  public boolean matches(long index, long term) {
    return holds(index) && termAt(index) == term && isBoundary(index);
  }

  /** The largest end of an entry up to {@code index}, which must be in the log. */
  public long floor(long index) {
    return isBoundary(index) ? index : headAt(index).first() - 1;
  }

  private boolean isBoundary(long index) {
    return index == lastIndex || index == base.index() || headAt(index).last() == index;
  }

  /**
   * The size of the entries after {@code index} in bytes, or of all entries if {@code index} is
   * compacted.
   */
  public long bytesAfter(long index) {
    if (index >= lastIndex) {
      return 0;
    }
    return entries.bytesFrom(index <= base.index() ? 0 : position(index) + 1);
  }

  public long bytes() {
    return bytes;
  }

  public int entryCount() {
    return entries.size();
  }

  /**
   * The entries from the one that begins at {@code first} on: at least one, then up to {@code
   * maxBytes}.
   */
  public List<Entry> entriesFrom(long first, long maxBytes) {
    if (first > lastIndex()) {
      return List.of();
    }
    return entries.from(position(first), maxBytes);
  }

  /** The entries after {@code index}, up to and including the one that ends at {@code last}. */
  public List<Entry> between(long index, long last) {
    return index >= last ? List.of() : entries.upTo(position(index + 1), last);
  }

  public Log append(Entry entry) {
    if (entry.first() != lastIndex() + 1) {
      throw new IllegalArgumentException(
          "entry at %d does not follow %d".formatted(entry.first(), lastIndex()));
    }
    EntryRun more = entries.append(entry);
    return entry.payload() instanceof Payload.Reconfigure change
        ? new Log(more, base, entry.last(), change.configuration())
        : new Log(more, base, configurationIndex, configuration);
  }

  /** Removes the entry that covers {@code index} and all entries after it. */
  public Log truncateFrom(long index) {
    if (index > lastIndex()) {
      return this;
    }
    if (index <= base.index()) {
      throw new IllegalArgumentException("%d is compacted away".formatted(index));
    }
    int cut = position(index);
    EntryRun kept = entries.before(cut);
    if (entries.head(cut).first() > configurationIndex) {
      return new Log(kept, base, configurationIndex, configuration);
    }
    Base in = configurationBefore(cut);
    return new Log(kept, base, in.index(), in.configuration());
  }

  /** Removes everything up to the entry that ends at {@code index}. */
  public Log compactTo(long index) {
    if (index <= base.index() || !isBoundary(index)) {
      return this;
    }
    return new Log(
        entries.after(position(index)), baseAt(index), configurationIndex, configuration);
  }

  /**
   * The end of the middle entry up to {@code index}, for a compaction that drops half of the log.
   */
  public long middle(long index) {
    int held = index <= base.index() || entries.isEmpty() ? 0 : position(index) + 1;
    return held < 2 ? base.index() : entries.head(held / 2 - 1).last();
  }

  /** The base of a snapshot of everything up to {@code index}. */
  public Base baseAt(long index) {
    if (index == base.index()) {
      return base;
    }
    int position = position(index);
    EntryRun.Head entry = entries.head(position);
    return new Base(
        index, entry.term(), entry.stamp(), configurationBefore(position + 1).configuration());
  }

  private Base configurationBefore(int position) {
    for (int p = position - 1; p >= 0; p--) {
      Payload.Reconfigure change = entries.reconfiguration(p);
      if (change != null) {
        EntryRun.Head entry = entries.head(p);
        return new Base(entry.last(), entry.term(), entry.stamp(), change.configuration());
      }
    }
    return base;
  }

  private EntryRun.Head headAt(long index) {
    return entries.head(position(index));
  }

  private int position(long index) {
    if (index <= base.index() || index > lastIndex) {
      throw new IllegalArgumentException(
          "index %d is not in (%d, %d]".formatted(index, base.index(), lastIndex));
    }
    return entries.covering(index);
  }

  /** Whether two logs have the same entries at the same indices. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Log that && base.equals(that.base) && entries.equals(that.entries);
  }

  @Override
  public int hashCode() {
    return Objects.hash(base, lastIndex, lastTerm());
  }

  @Override
  public String toString() {
    return "(%d, %d] terms %d..%d".formatted(base.index(), lastIndex, base.term(), lastTerm());
  }
}
