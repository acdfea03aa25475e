package dev.memdi.cli.migration;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.json.ImportLimitsJson;
import dev.memdi.api.ByteSize;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.command.ArgumentTrial;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.config.Limits;
import dev.memdi.document.DocumentException;
import dev.memdi.document.JsonPath;
import dev.memdi.document.JsonText;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbKey;
import dev.memdi.script.ScriptCheck;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A target that writes nothing, and finds the keys, values, commands and scripts that memdi would
 * refuse.
 */
final class LimitCheck implements ImportTarget {
  private static final int MAX_TRACKED = 10_000;

  /** An upper bound of what the keyspace can hold, and the setting that causes it. */
  record Room(String name, long keys, long bytes) {}

  private final ImportLimitsJson limits;
  private final ScriptCheck scripts;
  private final List<Room> rooms;
  private final UnsupportedKeys unsupported;
  private final ImportProblems findings = new ImportProblems();
  private final ImportProblems unfit = new ImportProblems(); // commands and scripts
  private final long begun = System.currentTimeMillis();
  private final SequencedMap<Key, Long> lengths = new LinkedHashMap<>(); // at least, of strings
  private final Map<Key, Long> refused = new HashMap<>(); // with their largest values

  private long keys;
  private long bytes; // at least: without any overhead

  LimitCheck(ImportLimitsJson limits, List<Room> rooms, UnsupportedKeys unsupported) {
    this.unsupported = unsupported;
    this.rooms = rooms;
    this.limits = limits;
    this.scripts = new ScriptCheck(limits.message());
  }

  /** Adds the libraries that stay in the keyspace. */
  LimitCheck besides(List<Bytes> libraries) {
    libraries.forEach(scripts::keep);
    return this;
  }

  /** Without a node its heap is unknown, so a value may be as large as any node allows. */
  static ImportLimitsJson defaults() {
    Config reference = ConfigFactory.defaultReference();
    return new ImportLimitsJson(
        reference.getBytes("memdi.limits.key"), Limits.MAX_VALUE_BYTES, ClusterView.Node.LATEST, 0);
  }

  @Override
  public void add(Step step) {
    if (step instanceof Step.Script script) {
      lengths.clear();
      checkScript(script.words());
    } else if (step instanceof Step.Call(CommandCall call, _) && checkJson(call)) {
      checkArguments(call);
    }
    for (Key key : step.keys()) {
      long before = Objects.requireNonNullElse(lengths.remove(key), 0L);
      long size =
          switch (step) {
            case Step.Make(Operation.Set set) -> track(key, set.value().length());
            case Step.Call(CommandCall call, _) -> largestValue(key, call.words(), before);
            default -> 0;
          };
      if ((size > limits.value() || Database.name(key).length() > limits.key())
          && refused.size() < MAX_TRACKED) {
        refused.merge(key, size, Math::max);
      }
    }
  }

  @Override
  public void count(RdbKey key, Piece piece, boolean isFirst) {
    if (!isLive(key.expiresAt())) {
      return;
    }
    keys += isFirst ? 1 : 0;
    Stream<Bytes> stored =
        switch (piece) {
          case Piece.Text text -> Stream.of(text.bytes());
          case Piece.ModuleValue(_, var value) -> Stream.of(value);
          case Piece.Items(var values) -> values.stream();
          case Piece.Members(var members) -> members.stream();
          case Piece.Scores(var scores) -> scores.stream().map(Piece.Score::member);
          case Piece.Fields(var fields) ->
              fields.stream()
                  .filter(it -> isLive(it.expiresAt()))
                  .flatMap(it -> Stream.of(it.name(), it.value()));
          case Piece.Entry(_, var fields) -> // entries share their names
              IntStream.range(0, fields.size() / 2).mapToObj(at -> fields.get(2 * at + 1));
          default -> Stream.of();
        };
    bytes += stored.mapToLong(Bytes::length).sum() + (isFirst ? key.name().length() : 0);
  }

  @Override
  public void skip(String what) {
    unsupported.add(what);
  }

  @Override
  public void skipModuleData(String module) {
    unsupported.addModule(module);
  }

  private boolean isLive(long expiresAt) {
    return expiresAt == RdbKey.NEVER || expiresAt > begun;
  }

  @Override
  public void clear(KeyScope scope) {
    lengths.clear();
  }

  @Override
  public void flush() {}

  @Override
  public void begin() {}

  @Override
  public void changeIndex(List<Bytes> command) {}

  private long largestValue(Key key, List<Bytes> arguments, long before) {
    return switch (CommandReplay.upper(arguments.getFirst())) {
      case "SET" -> track(key, arguments.get(2).length());
      case "JSON.SET" -> arguments.get(3).length();
      case "APPEND" -> track(key, before + arguments.get(2).length());
      case "PEXPIREAT" -> track(key, before);
      case "SETBIT" -> CommandReplay.number(arguments.get(2)) / Byte.SIZE + 1;
      case "SETRANGE" -> CommandReplay.number(arguments.get(2)) + arguments.get(3).length();
      default -> arguments.stream().mapToLong(Bytes::length).max().orElseThrow();
    };
  }

  private void checkScript(List<Bytes> in) {
    try {
      scripts.run(in);
    } catch (CommandException e) {
      String start =
          in.stream()
              .limit(4)
              .map(it ->
                  Bytes.utf8(it.utf8().replaceFirst("(?s)^(.{0,60}?)\\n.*|^(.{60}).*", "$1$2")))
              .map(Bytes::toString)
              .collect(Collectors.joining(" "));
      unfit.add("%s: %s".formatted(start, e.line()));
    }
  }

  private void checkArguments(CommandCall call) {
    DataCommand command = DataCommands.of(call.words());
    CommandCall latest = command.step(call.words(), call.database(), begun, 0).call();
    ArgumentTrial.errorOf(command, latest)
        .ifPresent(error ->
            unfit.add(
                "%s of %s: %s"
                    .formatted(
                        call.words().getFirst(),
                        ImportProblems.key(call.keys().getFirst()),
                        error)));
  }

  /** Redis accepts paths and texts that memdi does not. Returns false after a finding. */
  private boolean checkJson(CommandCall call) {
    List<Bytes> in = call.words();
    String name = CommandReplay.upper(in.getFirst());
    if (!name.startsWith("JSON.")) {
      return true;
    }
    for (int at : call.keyPositions()) {
      List<Bytes> texts =
          switch (name) {
            case "JSON.SET", "JSON.MSET", "JSON.MERGE", "JSON.NUMINCRBY", "JSON.NUMMULTBY" ->
                List.of(in.get(at + 2));
            case "JSON.ARRAPPEND" -> in.subList(3, in.size());
            case "JSON.ARRINSERT" -> in.subList(4, in.size());
            case "JSON.STRAPPEND" -> List.of(in.getLast());
            default -> List.of();
          };
      try {
        if (at + 1 + texts.size() < in.size()) { // some commands may leave out the path
          var _ = JsonPath.parse(in.get(at + 1));
        }
        for (Bytes text : texts) {
          var _ = JsonText.compact(text);
        }
      } catch (DocumentException e) {
        findings.add(
            "%s needs a %s that memdi refuses: %s"
                .formatted(ImportProblems.key(call.key(at)), name, e.getMessage()));
        return false;
      }
    }
    return true;
  }

  private long track(Key key, long length) {
    if (lengths.size() == MAX_TRACKED) {
      var _ = lengths.pollFirstEntry(); // the one that was written longest ago
    }
    lengths.put(key, length);
    return length;
  }

  /** Throws if memdi would refuse a key, or has no free memory for all. */
  void requireFit() {
    unsupported.report(UNREADABLE);
    unfit.requireNone(
        "the source has commands or scripts that memdi refuses",
        "Nothing was changed. Change or delete such a library. If only a logged command is at fault, import a new snapshot");
    refused.forEach((key, size) -> {
      Bytes name = Database.name(key);
      findings.add(
          ImportProblems.key(key)
              + (name.length() > limits.key()
                  ? " has a name of %d bytes, and memdi.limits.key is %d"
                      .formatted(name.length(), limits.key())
                  : " has a value of %d bytes, and memdi.limits.value is %d"
                      .formatted(size, limits.value())));
    });
    findings.requireNone(
        "the source has keys above memdi's limits",
        "Nothing was changed. Raise the limit, or split or delete these keys. If only a logged command is at fault, import a new snapshot");
    for (Room room : rooms) {
      if (keys > room.keys || bytes > room.bytes) {
        throw new ImportException(
            "the source has %s with at least %s, but %s allows only %s. Nothing was changed. Raise that limit"
                .formatted(
                    ProgressPrinter.keys(keys),
                    ByteSize.text(bytes),
                    room.name,
                    keys > room.keys
                        ? ProgressPrinter.keys(room.keys)
                        : ByteSize.text(room.bytes)));
      }
    }
  }
}
