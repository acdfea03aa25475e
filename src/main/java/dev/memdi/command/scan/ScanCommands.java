package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionCall;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.DataCommand.Trait;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.StepPlan;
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

  /** A command that reads one page of a collection. */
  public record OfElements(CollectionType type) implements Paged {
    public StepPlan plan(Arguments in, KeyPages pages) {
      if (CollectionCall.needsLeaders(type)) {
        in.context().requireLeaders();
      }
      Cursors.Position from = pages.cursors().resolve(in.argument(2));
      ScanOptions options = ScanOptions.parse(in, 3);
      return StepPlan.one(
          options.page(in.key(1), type, from.after(), pages.largestPage()),
          answers -> options.reply(type, from, answers, pages));
    }
  }

  private static final int PAGE = 1000;
  private static final int LIST_GROWTH = 16;
  private static final int SAMPLE = 64;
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
        read(
            "randomkey",
            1,
            ScanCommands::randomKey,
            "Returns a random key; some keys are more likely than others"));
  }

  public static List<DataCommand> serverRows() {
    return List.of(
        read("dbsize", 1, command -> command::count, "Returns the number of keys").fast(),
        flushRow("flushdb", "Deletes the keys of one database" + OF_USER),
        flushRow("flushall", "Deletes the keys of all databases" + OF_USER));
  }

  public static List<DataCommand> hashRows() {
    return row("hscan", CollectionType.HASH, "fields of a hash; MATCH, COUNT, NOVALUES");
  }

  public static List<DataCommand> setRows() {
    return row("sscan", CollectionType.SET, "members of a set; MATCH, COUNT");
  }

  public static List<DataCommand> sortedSetRows() {
    return row(
        "zscan",
        CollectionType.SORTED_SET,
        "members of a sorted set with their scores; MATCH, COUNT");
  }

  private static List<DataCommand> row(String name, CollectionType type, String what) {
    return List.of(DataCommand.read(name, -3, new OfElements(type), "Iterates over the " + what));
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
    Optional<Key> after = from.after().map(Key::new);
    ScanOptions options = ScanOptions.parse(in, 2);
    Bytes prefix = prefixOf(options.match());
    int limit = (int) Math.min(options.count(), pages.largestPage());
    return () ->
        pages.names(
            database,
            prefix,
            after,
            limit,
            page -> pages.reply(from.deferral().orElseGet(() -> scanned(options, from, page))));
  }

  private ReplyValue scanned(ScanOptions options, Cursors.Position from, Result.Page page) {
    List<ReplyValue> found = new ArrayList<>();
    for (Result.Entry entry : page.entries()) {
      Bytes name = Database.name(entry.key());
      if ((options.type().isEmpty() || options.type().equalsIgnoreCase(pages.typeOf(entry)))
          && pages.matches(options.match(), name)) {
        found.add(ReplyValue.bulk(name));
      }
    }
    String next = lastKey(page).map(key -> pages.cursors().afterKey(key.bytes(), from)).orElse("0");
    if (!next.equals("0")) {
      pages.awaitCursor();
    }
    return ReplyValue.array(ReplyValue.text(next), ReplyValue.array(found));
  }

  private Runnable keys() {
    Glob glob = Glob.of(in.argument(1));
    List<Range> range = List.of(new Range(database, prefixOf(glob)));
    return () -> listKeys(glob, range);
  }

  /** Begins again if the list outgrows its memory, since waiting lists would fill the heap. */
  private void listKeys(Glob glob, List<Range> range) {
    KeyList found = new KeyList(pages.replyBytes());
    KeyPages.Visitor collect =
        (keys, next) -> {
          for (Key key : keys) {
            Bytes name = Database.name(key);
            if (pages.matches(glob, name) && !found.add(name)) {
              pages.reply(found.tooLarge("use SCAN"));
              return;
            }
          }
          if (found.bytes() <= pages.reservedBytes()) {
            next.run();
          } else {
            long bytes = Math.min(LIST_GROWTH * found.bytes(), pages.replyBytes());
            pages.reserve(bytes, () -> listKeys(glob, range));
          }
        };
    walk(range, Optional.empty(), collect, () -> pages.reply(found.reply()));
  }

  private void count() {
    pages.count(database, count -> pages.reply(ReplyValue.integer(count)));
  }

  private Runnable randomKey() {
    SplittableRandom random = new SplittableRandom(in.context().seed());
    byte[] anywhere = new byte[2];
    random.nextBytes(anywhere);
    return () -> pick(Optional.of(Database.key(database, Bytes.wrap(anywhere))), random);
  }

  /** Picks one of the next keys, or one of the first keys if none follows. */
  private void pick(Optional<Key> after, SplittableRandom random) {
    pages.names(
        database,
        Bytes.EMPTY,
        after,
        SAMPLE,
        page -> {
          List<Result.Entry> some = page.entries();
          if (!some.isEmpty()) {
            Key key = some.get(random.nextInt(some.size())).key();
            pages.reply(ReplyValue.bulk(Database.name(key)));
          } else if (after.isPresent()) {
            pick(Optional.empty(), random);
          } else {
            pages.reply(ReplyValue.NULL);
          }
        });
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
            (visitor, end) -> walk(ranges, Optional.empty(), visitor, end));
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
      List<Range> ranges, Optional<Key> after, KeyPages.Visitor visitor, Runnable end) {
    if (ranges.isEmpty()) {
      end.run();
      return;
    }
    Consumer<Result.Page> visit =
        page -> {
          Optional<Key> last = lastKey(page);
          List<Range> rest = last.isPresent() ? ranges : ranges.subList(1, ranges.size());
          List<Key> keys = page.entries().stream().map(Result.Entry::key).toList();
          visitor.visit(keys, () -> walk(rest, last, visitor, end));
        };
    Range range = ranges.getFirst();
    pages.names(range.database, range.prefix, after, Math.min(PAGE, pages.largestPage()), visit);
  }

  /** Throws if the keys with this prefix are those of another database. */
  private Bytes prefixOf(Glob glob) {
    var _ = in.context().keyOf(database, glob.prefix());
    return glob.prefix();
  }

  /** The key after which the next page starts; empty if this page is the last. */
  private static Optional<Key> lastKey(Result.Page page) {
    return page.more() && !page.entries().isEmpty()
        ? Optional.of(page.entries().getLast().key())
        : Optional.empty();
  }
}
