package dev.memdi.script;

import static dev.memdi.api.ReplyValue.text;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.scan.Glob;
import dev.memdi.rdb.RdbReader;
import dev.memdi.rdb.ValueWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;

/** The subcommands of {@code FUNCTION}, during one run. Each throws {@link CommandException}. */
record FunctionSubcommands(LuaScripts lua, FunctionTexts texts, ScriptKeys keys) {
  ReplyValue load(Arguments in) {
    for (int at = 2; at < in.size() - 1; at++) {
      if (!in.option(at).equals("REPLACE")) {
        throw new CommandException("ERR Unknown option given: " + in.argument(at));
      }
    }
    FunctionLibrary library = lua.library(in.argument(in.size() - 1));
    texts.load(keys, library, in.size() > 3);
    return text(library.name());
  }

  ReplyValue delete(Arguments in) {
    if (!texts.delete(keys, Arguments.latin1(in.argument(2)))) {
      throw new CommandException("ERR Library not found");
    }
    return ReplyValue.OK;
  }

  ReplyValue list(Arguments in) {
    boolean withCode = false;
    Glob pattern = null;
    for (int at = 2; at < in.size(); at++) {
      if (!withCode && in.option(at).equals("WITHCODE")) {
        withCode = true;
      } else if (pattern != null || !in.option(at).equals("LIBRARYNAME")) {
        throw new CommandException("ERR Unknown argument " + in.argument(at));
      } else if (++at < in.size()) {
        pattern = Glob.of(lowerCase(Arguments.latin1(in.argument(at))));
      } else {
        throw new CommandException("ERR library name argument was not given");
      }
    }
    List<ReplyValue> found = new ArrayList<>();
    for (var all = texts.all(keys).iterator(); all.hasNext(); ) {
      FunctionLibrary library = all.next();
      if (pattern == null || pattern.matches(lowerCase(library.name()))) {
        found.add(describe(library, withCode));
      }
    }
    return ReplyValue.array(found);
  }

  private static Bytes lowerCase(String name) {
    return Bytes.utf8(name.toLowerCase(Locale.ROOT));
  }

  private static ReplyValue describe(FunctionLibrary library, boolean withCode) {
    List<ReplyValue> pairs = new ArrayList<>();
    pairs.addAll(List.of(text("library_name"), text(library.name()), text("engine"), text("LUA")));
    pairs.add(text("functions"));
    pairs.add(
        ReplyValue.array(library.functions().stream().map(FunctionSubcommands::describe).toList()));
    if (withCode) {
      pairs.addAll(List.of(text("library_code"), ReplyValue.bulk(library.text())));
    }
    return ReplyValue.map(pairs);
  }

  private static ReplyValue describe(FunctionLibrary.Entry function) {
    List<ReplyValue> flags =
        function.flags().stream()
            .sorted()
            .<ReplyValue>map(flag -> new ReplyValue.Simple(flag.word()))
            .toList();
    return map(
        text("name"),
        text(function.name()),
        text("description"),
        ReplyValue.bulk(function.description().orElse(null)),
        text("flags"),
        ReplyValue.set(flags));
  }

  ReplyValue stats() {
    IntSummaryStatistics all =
        texts.all(keys).mapToInt(one -> one.functions().size()).summaryStatistics();
    ReplyValue counts =
        map(
            text("libraries_count"),
            ReplyValue.integer(all.getCount()),
            text("functions_count"),
            ReplyValue.integer(all.getSum()));
    return map(text("running_script"), ReplyValue.NULL, text("engines"), map(text("LUA"), counts));
  }

  private static ReplyValue map(ReplyValue... keysAndValues) {
    return ReplyValue.map(List.of(keysAndValues));
  }

  ReplyValue dump() {
    List<Bytes> all = texts.all(keys).map(FunctionLibrary::text).toList();
    return ReplyValue.bulk(ValueWriter.payloadOfLibraries(all));
  }

  ReplyValue restore(Arguments in) {
    if (in.size() > 4) {
      throw CommandException.badSubcommand(in);
    }
    String policy = in.size() == 4 ? in.option(3) : "APPEND";
    if (!List.of("FLUSH", "APPEND", "REPLACE").contains(policy)) {
      throw new CommandException(
          "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
    }
    List<Bytes> dumped = textsOf(in.argument(2), FunctionTexts.maxLibraries(keys));
    if (policy.equals("FLUSH")) {
      texts.flush(keys);
    }
    for (Bytes text : dumped) {
      FunctionLibrary library = lua.library(text);
      if (policy.equals("APPEND") && texts.has(keys, library.name())) {
        throw new CommandException("ERR Library " + library.name() + " already exists");
      }
      texts.load(keys, library, true);
    }
    return ReplyValue.OK;
  }

  static List<Bytes> textsOf(Bytes dump, int max) {
    if (!RdbReader.isIntact(dump)) {
      throw new CommandException("ERR DUMP payload version or checksum are wrong");
    }
    try {
      return RdbReader.libraries(dump, max);
    } catch (IOException bad) {
      throw CommandException.badData(String.valueOf(bad.getMessage()));
    }
  }
}
