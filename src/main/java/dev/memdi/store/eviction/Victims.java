package dev.memdi.store.eviction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.table.Deadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.RankedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses keys to evict, as the least used of a sample. A table in the heap is sampled at random. A
 * storage engine finds no key by its rank, so each sample there continues behind the last one.
 */
final class Victims {
  private static final int SAMPLES_FOR_EACH = 5; // Redis' default
  private static final int MIN_SAMPLES = 32;
  private static final int MAX_KEY_BYTES = 128 << 10;
  private static final int MAX_SCANNED_BYTES = 8 << 20;
  private static final byte[] FIRST = {};

  private record Candidate(Key key, long revision, long worth) {}

  private final Table table;
  private final KeyAccesses accesses;
  private final RandomGenerator random;
  private byte[] next = FIRST;
  private byte @Nullable [] sampledFrom; // of the last KeySample, until keys are chosen

  Victims(Table table, KeyAccesses accesses, RandomGenerator random) {
    this.table = table;
    this.accesses = accesses;
    this.random = random;
  }

  KeySample sample(EvictionPolicy policy, long now) {
    sampledFrom = next;
    long keys =
        policy.isVolatile()
            ? table.ttls().toList().stream().mapToLong(Long::longValue).sum()
            : table.count();
    return new KeySample(
        policy,
        keys,
        keys * (table.bytes() / Math.max(1, table.count())),
        candidates(policy, 0, now).stream().map(Candidate::worth).toList());
  }

  /** The keys among which to choose {@code count}; for 0, a sample that is not biased. */
  private List<Candidate> candidates(EvictionPolicy policy, int count, long now) {
    int samples = Math.max(MIN_SAMPLES, count * SAMPLES_FOR_EACH);
    List<Candidate> candidates = new ArrayList<>();
    Consumer<Key> withTtl =
        key -> {
          StoredValue stored = table.get(key);
          if (stored != null && stored.hasDeadline()) { // not if only its fields have TTLs
            add(stored, policy, now, candidates);
          }
        };
    if (policy == EvictionPolicy.VOLATILE_TTL && count > 0) {
      table.due(StoredValue.NO_DEADLINE - 1, count + MIN_SAMPLES).forEach(withTtl);
    }
    if (!policy.isVolatile()) {
      sample(table.keys(), samples, stored -> add(stored, policy, now, candidates));
    } else if (candidates.isEmpty()) {
      sample(
          table.deadlineRows(),
          samples,
          row -> withTtl.accept(new Key(Bytes.wrap(Deadlines.keyOf(row)))));
    }
    return candidates;
  }

  /** At most {@code count} keys that are worth {@code max} or less, with their revisions. */
  Map<Key, Long> choose(EvictionPolicy policy, int count, long max, long now) {
    if (sampledFrom != null) { // the keys behind that sample may all be worth more
      next = sampledFrom;
      sampledFrom = null;
    }
    List<Candidate> candidates = candidates(policy, count, now);
    candidates.removeIf(candidate -> candidate.worth > max);
    // A new leader knows no accesses yet, and so evicts what was written first.
    candidates.sort(
        Comparator.comparingLong(Candidate::worth).thenComparingLong(Candidate::revision));
    Map<Key, Long> chosen = new LinkedHashMap<>();
    long bytes = 0;
    for (int i = 0; i < candidates.size() && chosen.size() < count && bytes < MAX_KEY_BYTES; i++) {
      Candidate victim = candidates.get(i);
      chosen.put(victim.key, victim.revision);
      bytes += victim.key.bytes().length();
    }
    return chosen;
  }

  private void add(StoredValue stored, EvictionPolicy policy, long now, List<Candidate> to) {
    Key key = new Key(stored.key());
    if (Database.of(key) != Database.SCRIPTS) {
      long worth =
          switch (policy) {
            case VOLATILE_TTL -> stored.deadline() - now;
            case VOLATILE_RANDOM, ALLKEYS_RANDOM -> random.nextLong();
            default -> accesses.worth(key, now);
          };
      to.add(new Candidate(key, stored.revision(), worth));
    }
  }

  private void sample(OrderedCells cells, int samples, Consumer<StoredValue> visitor) {
    if (cells instanceof RankedCells ranked && ranked.count() > samples) {
      for (int i = 0; i < samples; i++) {
        ranked.scan(
            random.nextLong(ranked.count()),
            stored -> {
              visitor.accept(stored);
              return false;
            });
      }
      return;
    }
    List<StoredValue> rows = new ArrayList<>();
    long[] bytes = {0};
    byte[] from = next;
    next = FIRST;
    cells.scan(
        from,
        null,
        stored -> {
          rows.add(stored);
          bytes[0] += cells instanceof RankedCells ? 0 : stored.cell().length;
          boolean ends = rows.size() > samples || bytes[0] > MAX_SCANNED_BYTES;
          next = ends ? OrderedCells.after(stored.key().array()) : FIRST;
          return !ends;
        });
    rows.forEach(visitor);
  }
}
