package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.ScanPages;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.DataCommand.Trait;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The scans and flushes. They run outside the shards, on a source of {@link KeyPages}. */
public final class ScanCommands {
  /** An action that needs {@link KeyPages}. Its arguments never go to a shard. */
  public sealed interface Paged extends DataCommand.Action {
    @Override
    default ReplyValue run(Arguments in, Keys keys) {
      throw new IllegalStateException("no shard runs " + in.command());
    }
  }

  /** A command on all keys. */
  public non-sealed interface OfKeys extends Paged {
    /** Checks the arguments, and returns the work. That ends with {@link KeyPages#reply}. */
    Runnable plan(Arguments in, KeyPages pages);
  }

  /** An {@link ElementScan}. */
  public record OfElements(CollectionType type) implements Paged {}

  public static final DataCommand HSCAN =
      row("hscan", CollectionType.HASH, "fields of a hash; MATCH, COUNT, NOVALUES");
  public static final DataCommand SSCAN =
      row("sscan", CollectionType.SET, "members of a set; MATCH, COUNT");
  public static final DataCommand ZSCAN =
      row(
          "zscan",
          CollectionType.SORTED_SET,
          "members of a sorted set with their scores; MATCH, COUNT");

  private static final int PAGE = 1000;
  private static final int MAX_DRAWS = 64;
  private static final String OF_USER = " that the user may read and write";

  private final Arguments in;
  private final KeyPages pages;
  private final int database;

  private ScanCommands(Arguments in, KeyPages pages) {
    this.in = in;
    this.pages = pages;
    this.database = in.context().database();
  }

  public static List<DataCommand> keyRows() {
    return List.of(
        read("scan", -2, ScanCommands::scan, "Iterates over the keys; MATCH, COUNT, TYPE"),
        read("keys", 2, ScanCommands::keys, "Returns all keys that match a pattern")
            .with(Trait.DANGEROUS),
        read("randomkey", 1, ScanCommands::randomKey, "Returns a random key"));
  }

  public static List<DataCommand> serverRows() {
    return List.of(
        read("dbsize", 1, command -> command::count, "Returns the number of keys").fast(),
        flushRow("flushdb", "Deletes the keys of one database" + OF_USER),
        flushRow("flushall", "Deletes the keys of all databases" + OF_USER));
  }

  private static DataCommand row(String name, CollectionType type, String what) {
    return DataCommand.read(name, -3, new OfElements(type), "Iterates over the " + what);
  }

  private static DataCommand read(
      String name, int arity, Function<ScanCommands, Runnable> plan, String summary) {
    OfKeys action = (in, pages) -> plan.apply(new ScanCommands(in, pages));
    return DataCommand.read(name, arity, action, summary).keys(KeySpec.NONE);
  }

  private static DataCommand flushRow(String name, String summary) {
    return read(name, -1, ScanCommands::flush, summary).with(Trait.WRITE).with(Trait.DANGEROUS);
  }

  private Runnable scan() {
    Cursors.Position from = pages.cursors().resolve(in.argument(1));
    ScanOptions options = ScanOptions.parse(in, 2);
    Bytes prefix = prefixOf(options.match());
    ScanRun.Source source =
        (after, limit, next) ->
            pages.names(
                database,
                prefix,
                after.map(Key::new),
                limit,
                page -> next.accept(slice(options, page)));
    return new ScanRun(pages, Cursors.Cache.KEYS, from, options.count(), source);
  }

  private ScanRun.Slice slice(ScanOptions options, Result.Page page) {
    List<ReplyValue> found = new ArrayList<>();
    for (Result.Entry entry : page.entries()) {
      Bytes name = Database.name(entry.key());
      if ((options.type().isEmpty() || options.type().equalsIgnoreCase(pages.typeOf(entry)))
          && pages.matches(options.match(), name, Bytes.EMPTY)) {
        found.add(ReplyValue.bulk(name));
      }
    }
    return new ScanRun.Slice(page.entries().size(), found, page.resumeAfter().map(Key::bytes));
  }

  private Runnable keys() {
    Glob glob = Glob.of(in.argument(1));
    List<Range> range = List.of(new Range(database, prefixOf(glob)));
    return () -> listKeys(glob, range);
  }

  private void listKeys(Glob glob, List<Range> range) {
    KeyList found = new KeyList(pages.replyBytes());
    KeyPages.Visitor collect =
        (keys, next) -> {
          for (Key key : keys) {
            Bytes name = Database.name(key);
            if (pages.matches(glob, name, Bytes.EMPTY) && !found.add(name)) {
              pages.reply(found.tooLarge("use SCAN"));
              return;
            }
          }
          found.whenPaid(pages, next, () -> listKeys(glob, range));
        };
    walk(range, Optional.empty(), 0, collect, () -> pages.reply(found.reply()));
  }

  private void count() {
    pages.count(database, count -> pages.reply(ReplyValue.integer(count)));
  }

  private Runnable randomKey() {
    SplittableRandom random = new SplittableRandom(in.context().seed());
    return () -> draw(random, pages.canDraw() ? MAX_DRAWS : 0);
  }

  private void draw(SplittableRandom random, int left) {
    if (left == 0) {
      drawFromList(random);
      return;
    }
    pages.draw(
        database,
        random.nextLong(),
        drawn -> {
          if (drawn.key().isPresent()) {
            replyWith(drawn.key());
          } else {
            draw(random, drawn.among() == 0 ? 0 : left - 1);
          }
        });
  }

  /** For shards that draw no key, or only misses. A rolling upgrade lists only one page. */
  private void drawFromList(SplittableRandom random) {
    DrawnKey[] drawn = {DrawnKey.NONE};
    Runnable end = () -> replyWith(drawn[0].key());
    KeyPages.Visitor join =
        (keys, next) -> {
          DrawnKey ofPage = DrawnKey.among(keys, random.nextLong());
          drawn[0] = DrawnKey.join(List.of(drawn[0], ofPage), random.nextLong());
          (pages.canDraw() ? next : end).run();
        };
    walk(List.of(new Range(database, Bytes.EMPTY)), Optional.empty(), 0, join, end);
  }

  private void replyWith(Optional<Key> key) {
    pages.reply(key.map(it -> ReplyValue.bulk(Database.name(it))).orElse(ReplyValue.NULL));
  }

  private Runnable flush() {
    if (in.size() > 2 || (in.size() == 2 && !in.option(1).matches("A?SYNC"))) {
      throw CommandException.syntax();
    }
    List<Bytes> prefixes = pages.beginFlush();
    boolean all = in.command().equals("flushall") && pages.hasDatabases();
    List<Range> ranges = ranges(all, database, prefixes);
    return () ->
        pages.flush(
            flushed(all, database, prefixes),
            (visitor, end) -> walk(ranges, Optional.empty(), 0, visitor, end));
  }

  /** The prefixes of the stored keys whose names have these, in all databases or in one. */
  public static List<Bytes> flushed(boolean all, int database, List<Bytes> prefixes) {
    return ranges(all, database, prefixes).stream()
        .map(range -> Database.key(range.database, range.prefix).bytes())
        .toList();
  }

  private static List<Range> ranges(boolean all, int database, List<Bytes> prefixes) {
    return (all ? IntStream.range(0, Database.COUNT) : IntStream.of(database))
        .boxed()
        .flatMap(number -> prefixes.stream().map(prefix -> new Range(number, prefix)))
        .toList();
  }

  private record Range(int database, Bytes prefix) {}

  /** Visits page by page. It misses keys that are added before its position in the meantime. */
  private void walk(
      List<Range> ranges, Optional<Key> after, long read, KeyPages.Visitor visitor, Runnable end) {
    if (ranges.isEmpty()) {
      end.run();
      return;
    }
    Consumer<Result.Page> visit =
        page -> {
          Optional<Key> last = page.resumeAfter();
          List<Range> rest = last.isPresent() ? ranges : ranges.subList(1, ranges.size());
          List<Key> keys = new ArrayList<>(page.entries().size());
          page.entries().forEach(entry -> keys.add(entry.key()));
          visitor.visit(keys, () -> walk(rest, last, read + 1, visitor, end));
        };
    Range range = ranges.getFirst();
    int limit = ScanPages.size(Math.min(PAGE, pages.largestPage()), read);
    pages.names(range.database, range.prefix, after, limit, visit);
  }

  /** Throws if the keys with this prefix are those of another database. */
  private Bytes prefixOf(Glob glob) {
    var _ = in.context().keyOf(database, glob.prefix());
    return glob.prefix();
  }
}
