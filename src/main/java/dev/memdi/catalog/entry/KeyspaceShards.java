package dev.memdi.catalog.entry;

import dev.memdi.api.Keyspace;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.CreatedKeyspace.InitialVoter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The generations of a keyspace's shards, as the catalog or a node's disk records them.
 *
 * @param id the first shard of the keyspace's initial generation. Unlike its name, no other
 *     keyspace ever has it
 * @param loading receives a copy of the data. It may serve already, since the old shards decide the
 *     switch and the catalog only follows
 * @param retired have been replaced and are not dropped yet; the oldest first
 * @param initialVoters for each shard of the newest generation; empty if they are not agreed on
 * @param unlisted only on a node's disk: further generations of which the node may have logs
 * @param skipsInitial whether the keyspace began with a later generation, by {@code shards = auto}
 */
public record KeyspaceShards(
    int id,
    ShardGeneration serving,
    Optional<ShardGeneration> loading,
    List<ShardGeneration> retired,
    List<List<InitialVoter>> initialVoters,
    List<ShardGeneration> unlisted,
    boolean skipsInitial) {
  private static final String SERVING = "serving";
  private static final String LOADING = "loading";
  private static final String RETIRED = "retired";
  private static final String VOTERS = "initial-voters";
  private static final String UNLISTED = "unlisted";
  private static final String SKIPS_INITIAL = "skips-initial";

  public KeyspaceShards {
    retired = List.copyOf(retired);
    initialVoters = initialVoters.stream().map(List::copyOf).toList();
    unlisted = List.copyOf(unlisted);
    if (!initialVoters.isEmpty() && initialVoters.size() != loading.orElse(serving).shards()) {
      throw new IllegalArgumentException("each new shard needs its initial voters");
    }
  }

  /** The record of a keyspace that still has the shards that it was configured or created with. */
  public static KeyspaceShards initial(Keyspace keyspace) {
    return new KeyspaceShards(
        keyspace.first(),
        ShardGeneration.of(keyspace),
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        false);
  }

  /** The record of a new keyspace that begins with one shard in place of the configured ones. */
  public static KeyspaceShards ofOneShard(
      Keyspace configured, int shard, List<InitialVoter> voters) {
    return new KeyspaceShards(
        configured.first(),
        new ShardGeneration(shard, 1),
        Optional.empty(),
        List.of(),
        List.of(voters),
        List.of(),
        true);
  }

  /** Lists a loading generation that a rebuilt catalog lacks, or none. */
  public KeyspaceShards withLoading(Optional<ShardGeneration> found) {
    return new KeyspaceShards(id, serving, found, retired, List.of(), unlisted, skipsInitial);
  }

  /**
   * Adds a loading generation.
   *
   * @param first {@link CreatedKeyspaces#next}
   * @param voters the initial voters of each new shard
   */
  public KeyspaceShards begin(int first, List<List<InitialVoter>> voters) {
    ShardGeneration next = new ShardGeneration(first, voters.size());
    if (loading.isPresent() || !next.isAfter(serving)) {
      throw new IllegalStateException("generation %s can't follow %s".formatted(next, listed()));
    }
    return new KeyspaceShards(
        id, serving, Optional.of(next), retired, voters, unlisted, skipsInitial);
  }

  /** The old shards have retired in favour of the loading generation. */
  public KeyspaceShards switched() {
    List<ShardGeneration> replaced = Stream.concat(retired.stream(), Stream.of(serving)).toList();
    return new KeyspaceShards(
        id,
        loading.orElseThrow(),
        Optional.empty(),
        replaced,
        initialVoters,
        unlisted,
        skipsInitial);
  }

  /** The first old shard has committed the cancellation. Nodes delete the loading generation. */
  public KeyspaceShards cancelled() {
    return withLoading(Optional.empty());
  }

  /** Nodes delete that retired generation. */
  public KeyspaceShards dropped(ShardGeneration old) {
    List<ShardGeneration> left = retired.stream().filter(each -> !each.equals(old)).toList();
    return new KeyspaceShards(id, serving, loading, left, initialVoters, unlisted, skipsInitial);
  }

  /** Returns the record for a node that may have logs of these generations. */
  public KeyspaceShards holding(Stream<ShardGeneration> held) {
    List<ShardGeneration> listed = listed();
    List<ShardGeneration> others =
        held.filter(each -> !listed.contains(each))
            .distinct()
            .sorted(Comparator.comparingInt(ShardGeneration::first))
            .toList();
    return new KeyspaceShards(id, serving, loading, retired, initialVoters, others, skipsInitial);
  }

  /**
   * Returns a node's record after it has read the catalog. That may be an outdated cache, or be
   * rebuilt from one, so the serving generation never goes back, and a dropped one never returns.
   */
  public KeyspaceShards following(CreatedKeyspaces catalog) {
    KeyspaceShards other = catalog.generations().get(id);
    if (other == null || serving.isAfter(other.serving)) {
      return this;
    }
    return new KeyspaceShards(
            id,
            other.serving,
            other.loading,
            other.retired.stream()
                .filter(old -> retired.contains(old) || !serving.isAfter(old))
                .toList(),
            other.initialVoters,
            List.of(),
            other.skipsInitial)
        .withLost(loading.filter(own -> catalog.mayLack(own.first())))
        .holding(Stream.concat(listed().stream(), unlisted.stream()));
  }

  /** Keeps a loading generation that a rebuilt catalog lacks. It may have begun to serve. */
  private KeyspaceShards withLost(Optional<ShardGeneration> lost) {
    return loading.isEmpty() && lost.filter(each -> each.isAfter(serving)).isPresent()
        ? withLoading(lost)
        : this;
  }

  /**
   * Whether it is proven that a node with this record may delete a generation: a later one serves,
   * or the catalog has numbered it and no longer lists it.
   */
  public boolean isObsolete(ShardGeneration generation, CreatedKeyspaces catalog) {
    KeyspaceShards other = catalog.generations().get(id);
    boolean isCancelled =
        other != null
            && generation.first() < catalog.next()
            && !catalog.mayLack(generation.first())
            && !other.listed().contains(generation);
    return !listed().contains(generation) && (serving.isAfter(generation) || isCancelled);
  }

  /** The retired, serving and loading generations, the oldest first. */
  public List<ShardGeneration> listed() {
    return Stream.concat(retired.stream(), Stream.concat(Stream.of(serving), loading.stream()))
        .toList();
  }

  /** Whether it has any generation but the initial one. */
  public boolean isResharded() {
    return serving.first() != id || loading.isPresent() || !unlisted.isEmpty();
  }

  /** The initial voters of the shard with that number in the cluster; empty if unknown. */
  public List<InitialVoter> initialVotersOf(int shard) {
    ShardGeneration newest = loading.orElse(serving);
    return newest.holds(shard) && !initialVoters.isEmpty()
        ? initialVoters.get(shard - newest.first())
        : List.of();
  }

  public CatalogEntry toEntry() {
    CatalogEntry entry =
        CatalogEntry.EMPTY
            .with(SERVING, serving.toString())
            .with(SKIPS_INITIAL, Boolean.toString(skipsInitial))
            .with(LOADING, text(loading.stream()))
            .with(RETIRED, text(retired.stream()))
            .with(
                VOTERS,
                initialVoters.stream().map(InitialVoter::text).collect(Collectors.joining("\n")));
    return unlisted.isEmpty() ? entry : entry.with(UNLISTED, text(unlisted.stream()));
  }

  private static String text(Stream<ShardGeneration> generations) {
    return generations.map(ShardGeneration::toString).collect(Collectors.joining(","));
  }

  /** Empty if the entry is no result of {@link #toEntry}. */
  static Optional<KeyspaceShards> parse(String id, CatalogEntry entry) {
    try {
      return Optional.of(
          new KeyspaceShards(
              Integer.parseInt(id),
              generation(entry.field(SERVING)),
              generations(entry, LOADING).stream().findFirst(),
              generations(entry, RETIRED),
              entry.field(VOTERS).lines().map(InitialVoter::list).toList(),
              generations(entry, UNLISTED),
              Boolean.parseBoolean(entry.field(SKIPS_INITIAL))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static List<ShardGeneration> generations(CatalogEntry entry, String field) {
    return entry.list(field).stream().map(KeyspaceShards::generation).toList();
  }

  private static ShardGeneration generation(String text) {
    return ShardGeneration.parse(text)
        .orElseThrow(() -> new IllegalArgumentException("'%s' is no generation".formatted(text)));
  }
}
