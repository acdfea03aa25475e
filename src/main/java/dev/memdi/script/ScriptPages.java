package dev.memdi.script;

import dev.memdi.access.Prefixes;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.Arguments;
import dev.memdi.command.key.KeyCommands;
import dev.memdi.command.scan.Cursors;
import dev.memdi.command.scan.ElementScan;
import dev.memdi.command.scan.Glob;
import dev.memdi.command.scan.KeyPages;
import dev.memdi.command.scan.ScanCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The pages for one command of a script, which pays for each key with steps and memory. */
final class ScriptPages implements KeyPages {
  private static final int PAGE = 1000;

  private final ScriptRun run;
  private final Arguments in;
  private @Nullable Runnable rest; // run in a loop, so that the stack does not grow with the pages
  private ReplyValue reply = ReplyValue.NULL;

  ScriptPages(ScriptRun run, Arguments in) {
    this.run = run;
    this.in = in;
  }

  ReplyValue run(ScanCommands.Paged action) {
    switch (action) {
      case ScanCommands.OfKeys keys -> rest = keys.plan(in, this);
      case ScanCommands.OfElements(var type) -> new ElementScan(type, in, this).inSlices();
    }
    while (rest != null) {
      Runnable next = rest;
      rest = null;
      next.run();
    }
    return reply;
  }

  @Override
  public Cursors cursors() {
    return run.cursors();
  }

  @Override
  public void awaitCursor() {
    run.awaitCursors();
  }

  @Override
  public int largestPage() {
    return PAGE;
  }

  /** The memory of the script bounds it. */
  @Override
  public long replyBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public void names(
      int database, Bytes prefix, Optional<Key> after, int limit, Consumer<Result.Page> next) {
    List<Result.Entry> page = new ArrayList<>();
    walk(
        database,
        prefix,
        after,
        limit + 1L,
        key -> page.add(new Result.Entry(key, Bytes.EMPTY, Revision.NONE, Optional.empty())));
    boolean more = page.size() > limit;
    rest = () -> next.accept(new Result.Page(more ? page.subList(0, limit) : page, more));
  }

  @Override
  public void elements(Step page, Consumer<Result.Elements> next) {
    rest = () -> next.accept((Result.Elements) run.step(page).result(0));
  }

  @Override
  public void count(int database, LongConsumer next) {
    Prefixes readable = run.request.permissions().read();
    next.accept(
        readable.patterns().isEmpty()
            ? readable.inOrder().stream()
                .map(name -> Database.key(database, name).bytes())
                .mapToLong(prefix -> run.charged(() -> run.keys.count(prefix)))
                .sum()
            : walk(database, Bytes.EMPTY, Optional.empty(), Long.MAX_VALUE, _ -> {}));
  }

  @Override
  public boolean canDraw() {
    return Feature.KEY_ORDER.isIn(run.scripts.host.level());
  }

  @Override
  public void draw(int database, long seed, Consumer<DrawnKey> next) {
    Prefixes readable = run.request.permissions().read();
    List<DrawnKey> parts =
        readable.ranges(Bytes.EMPTY).stream()
            .map(name ->
                run.charged(() -> run.keys.draw(Database.key(database, name).bytes(), seed)))
            .toList();
    DrawnKey drawn = DrawnKey.join(parts, seed).filter(key -> Database.of(key) == database);
    rest = () -> next.accept(drawn.filter(key -> readable.contains(Database.name(key))));
  }

  /** Visits at most {@code max} readable keys with a prefix in order, and counts them. */
  private long walk(
      int database, Bytes within, Optional<Key> after, long max, Consumer<Key> visitor) {
    long count = 0;
    Prefixes readable = run.request.permissions().read();
    for (Bytes name : readable.ranges(within)) {
      Bytes prefix = Database.key(database, name).bytes();
      Optional<Key> last = after;
      while (count < max) {
        Optional<Key> from = last;
        int limit = (int) Math.min(max - count, PAGE + 1);
        List<Key> page = run.charged(() -> run.keys.names(prefix, from, limit));
        for (Key key : page) {
          run.lua.step(20 + key.bytes().length() / 32);
          if (Database.of(key) == database && readable.contains(Database.name(key))) {
            count++;
            visitor.accept(key);
          }
        }
        if (page.size() < limit) {
          break;
        }
        last = Optional.of(page.getLast());
      }
    }
    return count;
  }

  /** The key is readable, and the filter of a scan needs no permission for {@code TYPE}. */
  @Override
  public String typeOf(Result.Entry entry) {
    run.lua.step(50);
    Result result = run.step(new Step.Peek(entry.key())).result(0);
    return result instanceof Result.Found found ? KeyCommands.typeOf(found.value()) : "none";
  }

  @Override
  public boolean matches(Glob glob, Bytes name, Bytes value) {
    run.lua.step(glob.work(name));
    boolean matches = glob.matches(name);
    if (matches) {
      run.lua.allocateString((long) name.length() + value.length()); // the others are garbage
    }
    return matches;
  }

  @Override
  public boolean takesAll(Glob glob) {
    return false;
  }

  @Override
  public List<Bytes> beginFlush() {
    return run.request.permissions().changeable();
  }

  @Override
  public void flush(List<Bytes> prefixes, Walk walk) {
    reply =
        run.charged(() -> {
          run.keys.flush(IndexRegistry.inFlush(prefixes));
          run.flushed(in.command());
          return ReplyValue.OK;
        });
  }

  @Override
  public void reply(ReplyValue value) {
    reply = value;
  }

  @Override
  public void reserve(long bytes, Runnable next) {
    next.run();
  }
}
