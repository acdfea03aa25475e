package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.OwnRefusals;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.Words;
import dev.memdi.command.scan.Glob;
import dev.memdi.command.scan.ScanOptions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The commands of a script that walk through keys or elements. They see only readable keys. */
record ScriptScans(ScriptRun run) {
  private static final int PAGE = 1000;
  private static final int SAMPLE = 64;

  ReplyValue keys(Words in) {
    Glob glob = Glob.of(in.word(1));
    List<ReplyValue> found = new ArrayList<>();
    walk(
        run.database,
        readable(glob.prefix()),
        Optional.empty(),
        Long.MAX_VALUE,
        key -> collect(glob, key, found));
    return ReplyValue.array(found);
  }

  ReplyValue scan(Words in) {
    Optional<Key> after = resolve(in.word(1)).map(Key::new);
    ScanOptions options = ScanOptions.parse(in, 2);
    long count = Math.min(options.count(), PAGE);
    List<Key> page = new ArrayList<>();
    walk(run.database, readable(options.match().prefix()), after, count + 1, page::add);
    String next = "0";
    if (page.size() > count) {
      page.removeLast();
      next = cursor(page.getLast().bytes());
    }
    List<ReplyValue> found = new ArrayList<>();
    for (Key key : page) {
      if (options.type().isEmpty() || options.accepts(type(key))) {
        collect(options.match(), key, found);
      }
    }
    return ReplyValue.array(ReplyValue.text(next), ReplyValue.array(found));
  }

  ReplyValue elements(Words in, CollectionType type) {
    Optional<Bytes> after = resolve(in.word(2));
    ScanOptions options = ScanOptions.parse(in, 3);
    StepAnswers page = run.step(options.page(in.key(1), type, after, PAGE));
    page.elements(0).forEach(element -> run.lua.step(options.match().work(element.name())));
    return options.reply(type, page, this::cursor);
  }

  ReplyValue size() {
    return ReplyValue.integer(
        walk(run.database, readable(Bytes.EMPTY), Optional.empty(), Long.MAX_VALUE, _ -> {}));
  }

  /** One of the keys after a random name, or one of the first if none follows. */
  ReplyValue randomKey() {
    byte[] anywhere = new byte[2];
    run.random.nextBytes(anywhere);
    List<Key> some = new ArrayList<>();
    Optional<Key> after = Optional.of(Database.key(run.database, Bytes.wrap(anywhere)));
    if (walk(run.database, readable(Bytes.EMPTY), after, SAMPLE, some::add) == 0) {
      walk(run.database, readable(Bytes.EMPTY), Optional.empty(), SAMPLE, some::add);
    }
    return ReplyValue.bulk(
        some.isEmpty() ? null : Database.name(some.get(run.random.nextInt(some.size()))));
  }

  ReplyValue flush(Words in) {
    if (in.size() > 2 || (in.size() == 2 && !in.option(1).matches("A?SYNC"))) {
      throw CommandException.syntax();
    }
    for (int database = 0; database < Database.COUNT; database++) {
      if (database == run.database || in.command().equals("flushall")) {
        walk(
            database,
            run.request.rights().changeable(),
            Optional.empty(),
            Long.MAX_VALUE,
            key -> {
              run.retain(List.of(key.bytes()));
              run.step(new Step.Make(Operation.Delete.of(key))).checkAllDone();
              run.audit.wrote(Database.name(key));
            });
      }
    }
    run.flushed(in.command());
    return ReplyValue.OK;
  }

  private List<Bytes> readable(Bytes prefix) {
    return run.request.rights().read().within(prefix).inOrder();
  }

  /** Visits at most {@code most} keys with these prefixes in order, and counts them. */
  private long walk(
      int database, List<Bytes> prefixes, Optional<Key> after, long most, Consumer<Key> visitor) {
    long count = 0;
    for (Bytes name : prefixes) {
      Bytes prefix = Database.key(database, name).bytes();
      Optional<Key> last = after;
      while (count < most) {
        Optional<Key> from = last;
        int limit = (int) Math.min(most - count, PAGE);
        List<Key> page = run.charged(() -> run.keys.names(prefix, from, limit));
        for (Key key : page) {
          run.lua.allocateString(key.bytes().length());
          run.lua.step(20);
          if (Database.of(key) == database) {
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

  private void collect(Glob glob, Key key, List<ReplyValue> found) {
    Bytes name = Database.name(key);
    run.lua.step(glob.work(name));
    if (glob.matches(name)) {
      found.add(ReplyValue.bulk(name));
    }
  }

  private String type(Key key) {
    return ((ReplyValue.Simple)
            ScriptCommands.run(run, List.of(Bytes.utf8("type"), Database.name(key))))
        .line();
  }

  /** A hash, so that a second run gets the same. It has at most 14 digits, which Lua prints. */
  private String cursor(Bytes last) {
    String number = Long.toString(1 + HexFormat.fromHexDigitsToLong(LuaScripts.sha(last), 0, 11));
    run.scripts.cursors.put(number, last, 128L + last.length());
    return number;
  }

  private Optional<Bytes> resolve(Bytes cursor) {
    String text = Words.latin1(cursor);
    if (!text.matches("[0-9]{1,20}")) {
      throw new CommandException("ERR invalid cursor");
    }
    Optional<Bytes> last = run.scripts.cursors.get(text);
    if (last.isEmpty() && !text.matches("0+")) {
      throw new ScriptAbort(
          Refusal.Invalid.ofCommand(
              "ERR the scripts of this node do not know the cursor "
                  + text
                  + OwnRefusals.UNKNOWN_CURSOR));
    }
    return last;
  }
}
