package dev.memdi.command.registry;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.scan.ScanCommands;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The commands for scripts and functions. Each is a {@link Step.Script} in all protocols. */
public enum ScriptCommand {
  EVAL("eval", -3, Kind.RUNS),
  EVALSHA("evalsha", -3, Kind.RUNS),
  FCALL("fcall", -3, Kind.RUNS),
  EVAL_RO("eval_ro", -3, Kind.RUNS_READ_ONLY),
  EVALSHA_RO("evalsha_ro", -3, Kind.RUNS_READ_ONLY),
  FCALL_RO("fcall_ro", -3, Kind.RUNS_READ_ONLY),
  SCRIPT_LOAD("script|load", 3, Kind.OPEN),
  SCRIPT_EXISTS("script|exists", -3, Kind.OPEN),
  SCRIPT_FLUSH("script|flush", -2, Kind.MANAGES),
  SCRIPT_KILL("script|kill", 2, Kind.MANAGES),
  FUNCTION_LOAD("function|load", -3, Kind.MANAGES),
  FUNCTION_DELETE("function|delete", 3, Kind.MANAGES),
  FUNCTION_FLUSH("function|flush", -2, Kind.MANAGES),
  FUNCTION_RESTORE("function|restore", -3, Kind.MANAGES),
  FUNCTION_LIST("function|list", -2, Kind.OPEN),
  FUNCTION_DUMP("function|dump", 2, Kind.OPEN),
  FUNCTION_STATS("function|stats", 2, Kind.OPEN),
  FUNCTION_KILL("function|kill", 2, Kind.MANAGES);

  /** What a command does, and so which permissions it needs. */
  public enum Kind {
    RUNS,
    RUNS_READ_ONLY,
    /** Changes nothing that others run. Any user of the keyspace may send it. */
    OPEN,
    /** Changes what others run with their permissions, so it needs the permissions to all keys. */
    MANAGES
  }

  /** The hash with two fields for each script of {@code SCRIPT LOAD}. Its tag is of slot 0. */
  public static final Key LOADED =
      Database.key(Database.SCRIPTS, Bytes.utf8("loaded-scripts{06S}"));

  /** The start of the names of the hashes in which shards cache the scripts that they have run. */
  public static final String RECENT_SCRIPTS = "recent-scripts";

  /** The hash with the libraries of functions, also in slot 0. */
  public static final Key LIBRARIES =
      Database.key(Database.SCRIPTS, Bytes.utf8("loaded-functions{06S}"));

  /** The start of the names of the hashes in which other shards keep copies of functions. */
  public static final String COPIED_FUNCTIONS = "copied-functions";

  /** The first letter of the fields of {@link #LIBRARIES} that hold a library's text. */
  public static final char LIBRARY_TEXT = 't';

  public static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";

  private static final int MAX_ARGUMENT = 16;
  private static final KeySpec DECLARED = KeySpec.counted(2, KeySpec.Access.READ_WRITE);
  private static final KeySpec DECLARED_READ = KeySpec.counted(2, KeySpec.Access.READ);
  private static final Map<String, ScriptCommand> NAMED = new LinkedHashMap<>();

  /** The commands without a parent, in lower and in upper case. */
  private static final Map<Bytes, ScriptCommand> AS_WRITTEN = new LinkedHashMap<>();

  static {
    for (ScriptCommand command : values()) {
      NAMED.put(command.word, command);
      if (command.word.indexOf('|') < 0) {
        AS_WRITTEN.put(Bytes.utf8(command.word), command);
        AS_WRITTEN.put(Bytes.utf8(command.name()), command);
      }
    }
  }

  private final String word;
  private final int arity;
  private final Kind kind;

  ScriptCommand(String word, int arity, Kind kind) {
    this.word = word;
    this.arity = arity;
    this.kind = kind;
  }

  /** In lower case; a subcommand has its parent's name in front. */
  public String word() {
    return word;
  }

  /** The number of arguments including the name; if negative, the minimum. */
  public int arity() {
    return arity;
  }

  public Kind kind() {
    return kind;
  }

  public KeySpec keys() {
    return switch (kind) {
      case RUNS -> DECLARED;
      case RUNS_READ_ONLY -> DECLARED_READ;
      case OPEN, MANAGES -> KeySpec.NONE;
    };
  }

  public static Optional<ScriptCommand> of(List<Bytes> arguments) {
    ScriptCommand usual = arguments.isEmpty() ? null : AS_WRITTEN.get(arguments.getFirst());
    return usual == null ? inAnyCase(arguments) : Optional.of(usual);
  }

  private static Optional<ScriptCommand> inAnyCase(List<Bytes> arguments) {
    String name = lower(arguments, 0);
    boolean isParent = name.equals("script") || name.equals("function");
    return Optional.ofNullable(NAMED.get(isParent ? name + "|" + lower(arguments, 1) : name))
        .filter(command -> isParent || command.word.indexOf('|') < 0);
  }

  /**
   * Arguments that name no command count as the kind that needs most permissions. A plain command
   * needs none, since it covers only the keys that the script is allowed. Nor does an {@link
   * IndexCommand}, whose prefixes the coordinator checks.
   */
  public static Kind kindOf(Step.Script script) {
    return of(script.words())
        .map(ScriptCommand::kind)
        .orElseGet(() ->
            plainOf(script).isPresent() || IndexCommand.of(script.words()).isPresent()
                ? Kind.OPEN
                : Kind.MANAGES);
  }

  /** The name, if it is {@code flushall} or {@code flushdb}. These need a coordinator too. */
  public static Optional<String> flushOf(Step.Script script) {
    return script.keys().isEmpty() && script.words().size() == 1
        ? Optional.of(lower(script.words(), 0)).filter(name -> name.matches("flush(all|db)"))
        : Optional.empty();
  }

  /**
   * The name, if it is a scan, or a command on all keys or on the use of a key. No shard can run
   * these in a transaction, so they go to a coordinator as scripts do. So does a message between
   * scripts.
   */
  public static Optional<String> plainOf(Step.Script script) {
    DataCommand command =
        script.words().isEmpty() || of(script.words()).isPresent()
            ? null
            : DataCommands.find(script.words());
    if (command == null || command.has(DataCommand.Trait.WRITE)) {
      return command == null ? messageOf(script) : flushOf(script);
    }
    return command.action() instanceof ScanCommands.Paged
            || command.action() instanceof DataCommand.AsksLeader
        ? Optional.of(command.name())
        : Optional.empty();
  }

  private static Optional<String> messageOf(Step.Script script) {
    return script.words().size() == 3 && of(script.words()).isEmpty()
        ? Optional.of(lower(script.words(), 0))
            .filter(name -> name.equals("publish") || name.equals("spublish"))
        : Optional.empty();
  }

  private static String lower(List<Bytes> arguments, int at) {
    return at >= arguments.size() || arguments.get(at).length() > MAX_ARGUMENT
        ? ""
        : Arguments.lower(arguments.get(at));
  }

  /** Throws {@link CommandException} for a wrong number of arguments. */
  public void checkArity(List<Bytes> arguments) {
    if (arity >= 0 ? arguments.size() != arity : arguments.size() < -arity) {
      throw CommandException.arity(word);
    }
  }

  /** Throws {@link CommandException} unless the arguments are those of a flush. */
  public void checkFlush(Arguments in) {
    if (this == FUNCTION_FLUSH && in.size() > 3) {
      throw CommandException.badSubcommand(in);
    }
    if (in.size() > 3 || (in.size() == 3 && !List.of("SYNC", "ASYNC").contains(in.option(2)))) {
      String verb = this == FUNCTION_FLUSH ? "supports" : "support";
      throw new CommandException(
          "ERR %s FLUSH only %s SYNC|ASYNC option".formatted(in.option(0), verb));
    }
  }

  /** Throws {@link CommandException}. The coordinator checks the rest of the arguments. */
  public Step.Script step(List<Bytes> arguments, CommandContext context) {
    checkArity(arguments);
    int database = context.database();
    List<Key> keys = new ArrayList<>();
    for (KeySpec.Use use : keys().find(arguments)) {
      keys.add(context.keyOf(database, arguments.get(use.position())));
    }
    return new Step.Script(arguments, keys, database, context.epochMillis(), context.seed());
  }

  /** Whether a step runs a script or a function. */
  public static boolean runs(Step.Script step) {
    Kind kind = kindOf(step);
    return kind == Kind.RUNS || kind == Kind.RUNS_READ_ONLY;
  }
}
