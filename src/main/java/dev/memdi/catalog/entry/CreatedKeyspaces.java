package dev.memdi.catalog.entry;

import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keyspaces that were created at run time and not dropped since, and the generations of the
 * shards of all keyspaces.
 *
 * @param origin identifies the catalog that numbers the shards; empty before the first keyspace was
 *     created
 * @param next the number of the next shard; higher than that of any shard before, also of dropped
 *     ones
 * @param inOrder by the numbers of their shards
 * @param unsure the numbers of shards that a lost catalog may have given to keyspaces which a
 *     rebuilt one lacks: each first number with the one after the last
 * @param generations by {@link KeyspaceShards#id}; a keyspace without a record has its initial
 *     shards
 */
public record CreatedKeyspaces(
    String origin,
    int next,
    List<CreatedKeyspace> inOrder,
    SortedMap<Integer, Integer> unsure,
    SortedMap<Integer, KeyspaceShards> generations) {
  public static final CreatedKeyspaces NONE =
      new CreatedKeyspaces("", Keyspaces.FIRST_CREATED, List.of());

  /**
   * The shard numbers that are skipped when a catalog is rebuilt from a cache that may be stale.
   */
  public static final int PASSED_OVER = 16_384;

  /** The prefix of the origin if the catalog was rebuilt from a cache without created keyspaces. */
  private static final String FROM_NOTHING = "rebuilt/";

  private static final String UNSURE = "unsure";
  private static final Pattern RANGE = Pattern.compile("(\\d{1,9})-(\\d{1,9})");
  private static final String ORIGIN = "origin";
  private static final String NEXT = "next";
  private static final String GENERATIONS = "shards.";

  public CreatedKeyspaces {
    inOrder =
        inOrder.stream()
            .sorted(Comparator.comparingInt(created -> created.keyspace().first()))
            .toList();
    unsure = Collections.unmodifiableSortedMap(new TreeMap<>(unsure));
    generations = Collections.unmodifiableSortedMap(new TreeMap<>(generations));
  }

  public CreatedKeyspaces(
      String origin, int next, List<CreatedKeyspace> inOrder, SortedMap<Integer, Integer> unsure) {
    this(origin, next, inOrder, unsure, new TreeMap<>());
  }

  public CreatedKeyspaces(String origin, int next, List<CreatedKeyspace> inOrder) {
    this(origin, next, inOrder, new TreeMap<>());
  }

  public boolean isEmpty() {
    return origin.isEmpty();
  }

  public Optional<CreatedKeyspace> named(String name) {
    return inOrder.stream().filter(created -> created.keyspace().name().equals(name)).findFirst();
  }

  /** Whether one of them begins with that shard. */
  public boolean lists(int first) {
    return inOrder.stream().anyMatch(created -> created.keyspace().first() == first);
  }

  /** Those that have leaders, with their initial shards. */
  public List<Keyspace> withLeaders() {
    return inOrder.stream()
        .filter(created -> created.leaderless().isEmpty())
        .map(CreatedKeyspace::keyspace)
        .toList();
  }

  /** The configured and the created keyspaces with leaders, with their initial shards. */
  public List<Keyspace> initial(Keyspaces configured) {
    return Stream.concat(configured.inOrder().stream(), withLeaders().stream()).toList();
  }

  /** The generations of a keyspace, which is given with its initial shards. */
  public KeyspaceShards shardsOf(Keyspace initial) {
    return generations.getOrDefault(initial.first(), KeyspaceShards.initial(initial));
  }

  /** Replaces the initial shards of a keyspace by those that serve. */
  public Keyspace serving(Keyspace initial) {
    return shardsOf(initial).serving().applyTo(initial);
  }

  /** Each keyspace with leaders, once for each of its generations. */
  public List<Keyspace> allGenerations(Keyspaces configured) {
    return initial(configured).stream().flatMap(this::generationsOf).toList();
  }

  /** The keyspace once for each of its generations. */
  public Stream<Keyspace> generationsOf(Keyspace initial) {
    return shardsOf(initial).listed().stream().map(each -> each.applyTo(initial));
  }

  /** The number of shards that may serve at once, however the running reshardings end. */
  public int shards(Keyspaces configured) {
    return initial(configured).stream()
        .map(this::shardsOf)
        .mapToInt(each ->
            Math.max(each.serving().shards(), each.loading().orElse(each.serving()).shards()))
        .sum();
  }

  /** Whether any keyspace {@linkplain KeyspaceShards#isResharded is resharded}. */
  public boolean isResharded() {
    return generations.values().stream().anyMatch(KeyspaceShards::isResharded);
  }

  /** Returns these keyspaces with other records of generations. The counter stays. */
  public CreatedKeyspaces withGenerations(List<KeyspaceShards> records) {
    SortedMap<Integer, KeyspaceShards> byId = new TreeMap<>();
    records.forEach(each -> byId.put(each.id(), each));
    return new CreatedKeyspaces(origin, next, inOrder, unsure, byId);
  }

  /**
   * Returns these keyspaces with a changed record, whose shard numbers count as used.
   *
   * @param writer gives the origin, if there is none yet
   */
  public CreatedKeyspaces with(KeyspaceShards changed, NodeId writer) {
    SortedMap<Integer, KeyspaceShards> all = new TreeMap<>(generations);
    all.put(changed.id(), changed);
    CreatedKeyspaces after =
        new CreatedKeyspaces(
            isEmpty() ? Long.toHexString(writer.incarnation()) : origin,
            Math.max(next, changed.listed().getLast().end()),
            inOrder,
            unsure,
            all);
    for (ShardGeneration generation : changed.listed()) {
      after = after.withFound(generation.first(), generation.end());
    }
    return after;
  }

  /**
   * Whether {@code later} comes from the same catalog, or from one that was rebuilt after it. If
   * not, the catalog was lost, and {@code later} proves nothing about these keyspaces.
   */
  public boolean isContinuedBy(CreatedKeyspaces later) {
    boolean isPassedOver =
        later.origin.startsWith(FROM_NOTHING)
            && !origin.startsWith(FROM_NOTHING)
            && next <= Keyspaces.FIRST_CREATED + PASSED_OVER;
    // shards = auto gives a list an origin even if it has used no number that could clash
    boolean isUnused = next == Keyspaces.FIRST_CREATED;
    return isEmpty()
        || isUnused
        || isPassedOver
        || (origin.equals(later.origin) && next <= later.next);
  }

  /**
   * The keyspaces of a catalog that is rebuilt from these cached ones. Others may have been created
   * since, so the following numbers are not used again.
   *
   * @param id the origin, if there is none yet
   */
  public CreatedKeyspaces ofRebuiltCatalog(String id) {
    int after = Math.min(next + PASSED_OVER, Keyspaces.SYSTEM_SHARD);
    TreeMap<Integer, Integer> more = new TreeMap<>(unsure);
    more.put(next, after);
    return new CreatedKeyspaces(
        isEmpty() ? FROM_NOTHING + id : origin, after, inOrder, more, generations);
  }

  /**
   * Whether a keyspace with that {@link CreatedKeyspace#number} may exist although it is not in
   * here, since it was created shortly before the catalog was lost. Nodes keep its data.
   */
  public boolean mayLack(int number) {
    return unsure.entrySet().stream()
        .anyMatch(range -> range.getKey() <= number && number < range.getValue());
  }

  /** Returns these keyspaces after a node has reported one for which {@link #mayLack} was true. */
  public CreatedKeyspaces withFound(CreatedKeyspace found) {
    return withFound(found.number(), found.end());
  }

  private CreatedKeyspaces withFound(int from, int to) {
    TreeMap<Integer, Integer> less = new TreeMap<>();
    unsure.forEach((first, end) -> {
      if (first <= from && from < end) {
        less.put(first, from);
        less.put(to, end);
      } else {
        less.put(first, end);
      }
    });
    less.entrySet().removeIf(range -> range.getKey() >= range.getValue());
    return new CreatedKeyspaces(origin, next, inOrder, less, generations);
  }

  /** The entry of the catalog that counts the shards. */
  public CatalogEntry toCounter() {
    CatalogEntry counter =
        CatalogEntry.EMPTY.with(ORIGIN, origin).with(NEXT, Integer.toString(next));
    return unsure.isEmpty() ? counter : counter.with(UNSURE, unsure, "-");
  }

  static CreatedKeyspaces of(CatalogEntry counter, List<CreatedKeyspace> inOrder) {
    String next = counter.field(NEXT);
    return counter.field(ORIGIN).isEmpty() || !next.matches("\\d{1,9}")
        ? NONE
        : new CreatedKeyspaces(
            counter.field(ORIGIN), Integer.parseInt(next), inOrder, counter.pairs(UNSURE, RANGE));
  }

  /** A text for {@link #parse}. */
  @Override
  public String toString() {
    CatalogEntry whole = toCounter();
    for (CreatedKeyspace created : inOrder) {
      whole =
          whole.with(
              created.keyspace().first() + "/" + created.keyspace().name(),
              created.toEntry().toBytes().utf8());
    }
    for (KeyspaceShards shards : generations.values()) {
      whole = whole.with(GENERATIONS + shards.id(), shards.toEntry().toBytes().utf8());
    }
    return whole.toBytes().utf8();
  }

  /**
   * Reads the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if it is something else
   */
  public static CreatedKeyspaces parse(String text) {
    CatalogEntry whole = CatalogEntry.parse(Bytes.utf8(text));
    List<CreatedKeyspace> inOrder = new ArrayList<>();
    List<KeyspaceShards> records = new ArrayList<>();
    for (String name : whole.fields().keySet()) {
      CatalogEntry entry = CatalogEntry.parse(Bytes.utf8(whole.field(name)));
      Supplier<IllegalArgumentException> unreadable =
          () -> new IllegalArgumentException("unreadable " + name);
      if (name.indexOf('/') > 0) {
        String keyspace = name.substring(name.indexOf('/') + 1);
        inOrder.add(CreatedKeyspace.parse(keyspace, entry).orElseThrow(unreadable));
      }
      if (name.startsWith(GENERATIONS)) {
        String id = name.substring(GENERATIONS.length());
        records.add(KeyspaceShards.parse(id, entry).orElseThrow(unreadable));
      }
    }
    CreatedKeyspaces read = of(whole, inOrder).withGenerations(records);
    if (read.equals(NONE)) {
      throw new IllegalArgumentException("no keyspaces: '" + text + "'");
    }
    return read;
  }
}
