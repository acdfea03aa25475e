package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Context;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleCollection;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.table.ElementReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads one replica. Of concurrent versions, it returns the one with the greatest stamp, or all if
 * the keyspace has siblings.
 */
public final class KeyReader {
  /** The heap for an element besides its weight. Partitions do not pack their elements. */
  private static final int ELEMENT_HEAP = 12;

  private final KeyTable table;
  private final Clock clock;
  private final long pageBytes;
  private final long answerBytes;
  private final boolean showsSiblings;
  private final Function<Key, Context> contexts;

  /**
   * @param pageBytes the size at which a page of a scan ends
   * @param answerBytes the largest answer that has a whole collection
   * @param contexts what this replica has seen of a key
   */
  KeyReader(
      KeyTable table,
      Clock clock,
      long pageBytes,
      long answerBytes,
      boolean showsSiblings,
      Function<Key, Context> contexts) {
    this.table = table;
    this.clock = clock;
    this.pageBytes = Math.min(pageBytes, answerBytes);
    this.answerBytes = answerBytes;
    this.showsSiblings = showsSiblings;
    this.contexts = contexts;
  }

  Result read(Operation.Read read) {
    return switch (read) {
      case Operation.Get(Key key) -> get(key);
      case Operation.GetVersions(Key key) -> versions(key);
      case Operation.Contains(Key key) ->
          shown(key)
              .<Result>map(
                  version -> new Result.Found(type(version), revision(key, version), ttl(version)))
              .orElseGet(Result.Missing::new);
      case Operation.GetMany many -> getMany(many.keys());
      case Operation.ReadEach(List<Operation.Read> reads) -> many(reads, this::read);
      case Operation.Scan scan -> scan(scan, true);
      case Operation.Names(Bytes prefix, Optional<Key> after, int limit) ->
          scan(new Operation.Scan(prefix, after, limit), false);
      case Operation.Elements elements -> elements(elements);
      case Operation.Fetch fetch when KeyDraw.isIn(fetch) ->
          KeyDraw.toResult(table.isInEngine() ? DrawnKey.NONE : draw(KeyDraw.of(fetch)));
      case Operation.Fetch _, Operation.UnchangedSince _, Operation.Call _ ->
          new Result.Failed(Refusal.Invalid.needsLeader("this read"));
      case Operation.Count count -> new Result.Counted(count(count.prefix()));
    };
  }

  private Revision revision(Key key, Version shown) {
    return new Revision(
        shown.isHeader()
            ? VisibleCollection.revision(table.get(TableKeys.of(key)), shown)
            : shown.stamp());
  }

  /** See {@link Operation.Contains}. */
  private static Bytes type(Version version) {
    return version.header().map(header -> Bytes.utf8(header.type().text())).orElse(Bytes.EMPTY);
  }

  private Result versions(Key key) {
    List<Version> visible = visible(key);
    return !visible.isEmpty() && visible.getFirst().isHeader()
        ? new Result.Failed(wrongType(key, visible.getFirst()))
        : new Result.Versions(visible.stream().map(this::found).toList(), contexts.apply(key));
  }

  static Refusal wrongType(Key key, Version holds) {
    return holds
        .header()
        .map(header -> Refusal.Invalid.wrongType(key, header.type()))
        .orElseGet(() -> Refusal.Invalid.notCollection(key));
  }

  private Result elements(Operation.Elements read) {
    Optional<Version> shown = shown(read.key());
    if (shown.isEmpty()) {
      return ElementReader.ofNothing(read.query());
    }
    if (!holds(shown.get(), read.type())) {
      return new Result.Failed(wrongType(read.key(), shown.get()));
    }
    ElementReader reader = ElementCells.reader(table, read.key(), read.type());
    return read.query() instanceof ElementQuery.Memory
        ? new Result.Counted(reader.weight() + ELEMENT_HEAP * reader.count())
        : reader.read(read.query(), pageBytes, answerBytes);
  }

  static boolean holds(Version shown, CollectionType type) {
    return shown.header().filter(header -> header.type() == type).isPresent();
  }

  /**
   * Whether a key is marked as a collection of this type. It may be gone, since that takes a look
   * at its elements.
   */
  boolean mayHold(Key key, CollectionType type) {
    List<Version> versions = table.get(TableKeys.of(key));
    List<Version> marked = VisibleVersions.of(versions, clock.epochMillis(), showsSiblings);
    return !marked.isEmpty() && holds(marked.getFirst(), type);
  }

  /** A key with siblings fails the read of all keys; one that holds a collection does not. */
  private Result getMany(List<Key> keys) {
    Result all = many(keys, this::get);
    List<Result> found = all instanceof Result.Many(var parts) ? parts : List.of();
    return found.stream()
        .filter(each -> each instanceof Result.Failed(Refusal.Invalid why) && why.isAboutSiblings())
        .findFirst()
        .orElse(all);
  }

  private <T> Result many(List<T> parts, Function<T, @Nullable Result> reader) {
    return Objects.requireNonNull(Allowance.many(parts, reader, Long.MAX_VALUE, answerBytes));
  }

  /** The versions that a read returns, the latest first. */
  List<Version> visible(Key key) {
    KeyTable.View contents = table.contents();
    List<Version> versions = contents.get(TableKeys.of(key));
    return visible(contents, key, versions, clock.epochMillis(), showsSiblings);
  }

  /**
   * Resolves a key with its elements. A collection without elements is gone. Elements without a
   * header still show: a node has deleted the header before they arrived.
   */
  public static List<Version> visible(
      KeyTable.View table, Key key, List<Version> versions, long now, boolean showsSiblings) {
    List<Version> visible = VisibleVersions.of(versions, now, showsSiblings);
    if (visible.isEmpty()) {
      return versions.stream().allMatch(Version::isCancelled)
          ? ElementCells.any(table, key).stream().toList()
          : visible;
    }
    return visible
            .getFirst()
            .header()
            .map(header -> ElementCells.any(table, key, header.type()).isPresent())
            .orElse(true)
        ? visible
        : List.of();
  }

  /** The last version. */
  Optional<Version> shown(Key key) {
    return visible(key).stream().findFirst();
  }

  private Result get(Key key) {
    return get(key, visible(key));
  }

  /** The result of a read of these versions. */
  Result get(Key key, List<Version> visible) {
    return switch (visible.size()) {
      case 0 -> new Result.Missing();
      case 1 ->
          visible.getFirst().isHeader()
              ? new Result.Failed(wrongType(key, visible.getFirst()))
              : found(visible.getFirst());
      default -> new Result.Failed(Refusal.Invalid.siblings(key, visible.size()));
    };
  }

  private Result.Found found(Version version) {
    return new Result.Found(version.value(), new Revision(version.stamp()), ttl(version));
  }

  private Optional<Duration> ttl(Version version) {
    return ttl(version, clock.epochMillis());
  }

  public static Optional<Duration> ttl(Version version, long now) {
    return version.deadline() == Version.NO_DEADLINE
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(version.deadline() - now));
  }

  /** Scans values, or the types of all keys. */
  private Result.Page scan(Operation.Scan scan, boolean values) {
    List<Result.Entry> entries = new ArrayList<>();
    long[] bytes = {0};
    boolean[] more = {false};
    visit(
        scan.prefix(),
        scan.after(),
        values,
        (key, version) -> {
          if (values && version.isHeader()) {
            return true;
          }
          more[0] = entries.size() == scan.limit() || (!entries.isEmpty() && bytes[0] > pageBytes);
          if (!more[0]) {
            Result.Entry entry =
                new Result.Entry(
                    key,
                    values ? version.value() : type(version),
                    new Revision(version.stamp()),
                    ttl(version));
            entries.add(entry);
            bytes[0] += SizeEstimate.of(entry);
          }
          return !more[0];
        });
    return new Result.Page(entries, more[0]);
  }

  /** Corrects the table's count of keys by those that have expired and are still there. */
  private long countAll(long shownAtZero) {
    long now = clock.epochMillis();
    long[] count = {shownAtZero};
    table.due(
        now,
        row -> {
          count[0] += shows(row, now) - shows(row, WatchedTable.ALWAYS);
          return false;
        },
        1);
    return count[0];
  }

  private int shows(Key row, long now) {
    return visible(table.contents(), TableKeys.owner(row), table.get(row), now, showsSiblings)
            .isEmpty()
        ? 0
        : 1;
  }

  private long count(Bytes prefix) {
    if (prefix.isEmpty() && table.shownKeys().isPresent()) {
      return countAll(table.shownKeys().getAsLong());
    }
    long[] count = {0};
    visit(
        prefix,
        Optional.empty(),
        /* values= */ false,
        (key, version) -> {
          count[0]++;
          return true;
        });
    return count[0];
  }

  /** Draws among the rows, with the tombstones. An engine would stop the partition for a scan. */
  private DrawnKey draw(KeyDraw draw) {
    KeyTable.View all = table.contents();
    Bytes rows = TableKeys.of(draw.prefix());
    long among = all.count(rows) - (rows.isEmpty() ? all.count(TableKeys.ELEMENTS) : 0);
    List<Key> drawn = new ArrayList<>(1);
    if (among > 0) {
      long[] rank = {DrawnKey.rank(draw.seed(), among)};
      all.select(rows, rank, (row, _) -> drawn.add(TableKeys.owner(row)));
    }
    return new DrawnKey(among, drawn.stream().findFirst());
  }

  private void visit(
      Bytes prefix, Optional<Key> after, boolean values, BiPredicate<Key, Version> visitor) {
    long now = clock.epochMillis();
    Optional<Key> inside = after.filter(key -> key.bytes().compareTo(prefix) >= 0);
    Bytes rows = TableKeys.of(prefix);
    KeyTable.View contents = table.contents();
    KeyTable.Visitor ofRows =
        (row, versions) -> {
          if (!row.bytes().startsWith(rows) || TableKeys.isElement(row)) {
            return false;
          }
          Key key = TableKeys.owner(row);
          return visible(contents, key, versions, now, showsSiblings).stream()
              .findFirst()
              .map(shown -> visitor.test(key, shown))
              .orElse(true);
        };
    Bytes from = inside.map(TableKeys::of).map(Key::bytes).orElse(rows);
    if (values) {
      contents.scan(from, inside.isEmpty(), ofRows);
    } else {
      contents.scanKeys(from, inside.isEmpty(), ofRows);
    }
  }
}
