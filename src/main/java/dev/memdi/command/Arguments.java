package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The name and the arguments of a command. Argument 0 is the name. Invalid ones throw Redis' error.
 */
public final class Arguments {
  private final String command;
  private final List<Bytes> arguments;
  private final CommandContext context;
  private final @Nullable List<Integer> keyPositions; // null if the steps will name the keys

  /** The arguments for a {@link Planner}. */
  public Arguments(String command, List<Bytes> arguments, CommandContext context) {
    this(command, arguments, context, null);
  }

  Arguments(
      String command,
      List<Bytes> arguments,
      CommandContext context,
      @Nullable List<Integer> keyPositions) {
    this.command = command;
    this.arguments = arguments;
    this.context = context;
    this.keyPositions = keyPositions;
  }

  public CommandContext context() {
    return context;
  }

  /** The name in lower case, as in {@code xgroup|create}. */
  public String command() {
    return command;
  }

  public int size() {
    return arguments.size();
  }

  public List<Bytes> all() {
    return arguments;
  }

  /** A missing argument is a syntax error. */
  public Bytes argument(int at) {
    if (at >= arguments.size()) {
      throw CommandException.syntax();
    }
    return arguments.get(at);
  }

  /** An argument in upper case, for comparison with the names of options. */
  public String option(int at) {
    return latin1(argument(at)).toUpperCase(Locale.ROOT);
  }

  /** The constant that an argument names, ignoring case; anything else throws that error. */
  public <E extends Enum<E>> E choice(int at, E[] choices, Supplier<CommandException> error) {
    String name = option(at);
    for (E choice : choices) {
      if (choice.name().equals(name)) {
        return choice;
      }
    }
    throw error.get();
  }

  /** Whether an argument is the first of two options. Any third one is a syntax error. */
  public boolean either(int at, String first, String second) {
    String option = option(at);
    if (!option.equals(first) && !option.equals(second)) {
      throw CommandException.syntax();
    }
    return option.equals(first);
  }

  /** Whether there is an argument at that position. It must be this option, and the last one. */
  public boolean endsWith(int at, String option) {
    if (size() > at + 1 || (size() > at && !option(at).equals(option))) {
      throw CommandException.syntax();
    }
    return size() > at;
  }

  /** An argument at that position is a syntax error. */
  public void expectEnd(int at) {
    if (size() > at) {
      throw CommandException.syntax();
    }
  }

  /** Like {@link #expectEnd}, but with the error for a wrong number of arguments. */
  public void requireAtMost(int count) {
    if (size() > count) {
      throw CommandException.arity(command);
    }
  }

  /** Returns {@code option}. It may be repeated, but excludes an earlier one of its kind. */
  public static String exclusive(String option, String earlier) {
    if (!earlier.isEmpty() && !earlier.equals(option)) {
      throw CommandException.syntax();
    }
    return option;
  }

  /**
   * The {@link KeySpec} must have found this key, since permissions and the shard depend on that.
   */
  public Key key(int at) {
    if (keyPositions != null
        && (keyPositions.size() == 1
            ? keyPositions.getFirst() != at
            : Collections.binarySearch(keyPositions, at) < 0)) {
      throw CommandException.syntax();
    }
    return context.keyOf(context.database(), argument(at));
  }

  /** The arguments from {@code from} on, as keys. */
  public List<Key> keys(int from) {
    List<Key> keys = new ArrayList<>(size() - from);
    for (int at = from; at < size(); at++) {
      keys.add(key(at));
    }
    return keys;
  }

  /** A step that is refused if its key holds a collection. */
  public Step onString(Step step) {
    return new Step.OnStrings(step);
  }

  /**
   * Whether options such as {@code IFEQ} and {@code BYPOLYGON} have their present meaning. They do
   * not in a log entry of an earlier feature level, nor in a leaderless keyspace.
   */
  public boolean hasNewOptions() {
    return Feature.COMMAND_OPTIONS.isIn(context.level()) && context.hasLeaders();
  }

  public long integer(int at) {
    if (!Numbers.isInteger(argument(at))) {
      throw CommandException.notAnInteger();
    }
    return Numbers.parse(argument(at));
  }

  /** An integer from {@code min} to {@code max}; anything else throws that error. */
  public long integer(int at, long min, long max, String error) {
    boolean isInteger = Numbers.isInteger(argument(at));
    long number = isInteger ? Numbers.parse(argument(at)) : 0;
    if (!isInteger || number < min || number > max) {
      throw new CommandException(error);
    }
    return number;
  }

  /** An integer. Only one below {@code min} throws that error. */
  public long atLeast(int at, long min, String error) {
    long number = integer(at);
    if (number < min) {
      throw new CommandException(error);
    }
    return number;
  }

  /**
   * The number of a database that this client can use.
   *
   * @param what the subject of the error if clients are redirected
   */
  public int database(int at, String what) {
    long number = integer(at);
    if (number != (int) number) {
      throw new CommandException(
          "ERR value is out of range, value must between %d and %d"
              .formatted(Integer.MIN_VALUE, Integer.MAX_VALUE));
    }
    if (number != 0 && context.redirects()) {
      throw CommandException.inClusterMode(what);
    }
    if (number < 0 || number >= Database.COUNT) {
      throw new CommandException("ERR DB index is out of range");
    }
    if (number != 0) {
      context.requireLeaders();
    }
    return (int) number;
  }

  /** An integer that is not negative. */
  public long count(int at) {
    return integer(at, 0, Long.MAX_VALUE, "ERR value is out of range, must be positive");
  }

  /** An integer whose sign can be reversed. */
  public long negatable(int at) {
    long number = integer(at);
    if (number == Long.MIN_VALUE) {
      throw new CommandException(
          "ERR value is out of range, value must between %d and %d"
              .formatted(-Long.MAX_VALUE, Long.MAX_VALUE));
    }
    return number;
  }

  /** A floating-point number, which may be infinite; anything else throws that error. */
  public double real(int at, String error) {
    double number = Doubles.parse(argument(at));
    if (Double.isNaN(number)) {
      throw new CommandException(error);
    }
    return number;
  }

  public double real(int at) {
    return real(at, "ERR value is not a valid float");
  }

  /** The timeout of a blocking command in seconds, as milliseconds. 0 has no end. */
  public long timeout(int at) {
    double millis = Math.ceil(1000 * real(at, "ERR timeout is not a float or out of range"));
    if (millis < 0) {
      throw new CommandException("ERR timeout is negative");
    }
    if (millis >= (double) (Long.MAX_VALUE - epochMillis())) {
      throw new CommandException("ERR timeout is out of range");
    }
    return (long) millis;
  }

  /** A timeout that is given as a whole number of milliseconds. */
  public long timeoutInMillis(int at) {
    long millis =
        integer(
            at, Long.MIN_VALUE, Long.MAX_VALUE, "ERR timeout is not an integer or out of range");
    if (millis < 0) {
      throw new CommandException("ERR timeout is negative");
    }
    if (millis > Long.MAX_VALUE - epochMillis()) {
      throw new CommandException("ERR timeout is out of range");
    }
    return millis;
  }

  /** The Unix time at which the command arrived. */
  public long epochMillis() {
    return context.epochMillis();
  }

  /** The seed of random choices. */
  public long seed() {
    return context.seed();
  }

  /** Whether an argument is that word, in any case. The word is ASCII, in lower case. */
  public static boolean is(Bytes argument, String word) {
    boolean same = argument.length() == word.length();
    for (int i = 0; same && i < word.length(); i++) {
      int letter = argument.at(i);
      same = (letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter) == word.charAt(i);
    }
    return same;
  }

  /** Whether any argument from {@code from} on {@link #is} that word. */
  public static boolean has(List<Bytes> arguments, int from, String word) {
    for (int at = from; at < arguments.size(); at++) {
      if (is(arguments.get(at), word)) {
        return true;
      }
    }
    return false;
  }

  /** Decodes each byte as one character. */
  public static String latin1(Bytes argument) {
    return new String(argument.array(), StandardCharsets.ISO_8859_1);
  }

  /** Like {@link #latin1}, in lower case. */
  public static String lower(Bytes argument) {
    return latin1(argument).toLowerCase(Locale.ROOT);
  }
}
