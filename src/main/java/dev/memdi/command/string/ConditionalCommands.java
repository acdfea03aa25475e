package dev.memdi.command.string;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.Numbers;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.key.Ttl;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** {@code MSETEX} and {@code DELEX}, which write if a condition holds. */
final class ConditionalCommands {
  private ConditionalCommands() {}

  static DataCommand msetex() {
    String summary = "Sets keys with one TTL; NX, XX, EX, PX, EXAT, PXAT, KEEPTTL";
    return DataCommand.write("msetex", -4, ConditionalCommands::set, summary)
        .keys(KeySpec.movable(ConditionalCommands::countedPairs))
        .denyOom();
  }

  /** A condition lets a client guess the value, so it needs the permission to read. */
  static DataCommand delex() {
    String summary = "Deletes a key; IFEQ value, IFNE value, IFDEQ digest, IFDNE digest";
    return DataCommand.write("delex", -2, ConditionalCommands::delete, summary)
        .keys(KeySpec.written(arguments -> arguments.size() > 2))
        .fast();
  }

  private static List<KeySpec.Use> countedPairs(List<Bytes> arguments) {
    long count = arguments.size() > 1 ? Numbers.integer(arguments.get(1)).orElse(0L) : 0;
    return count > 0 && count <= (arguments.size() - 2) / 2
        ? KeySpec.uses(2, 2 * (int) count, 2, KeySpec.Access.WRITE)
        : List.of();
  }

  private static ReplyValue set(Arguments in, Keys keys) {
    long end = 2 + 2 * in.integer(1, 1, Integer.MAX_VALUE, "ERR invalid numkeys value");
    if (end > in.size()) {
      throw new CommandException("ERR wrong number of key-value pairs");
    }
    String condition = "";
    String expiry = "";
    int ttlAt = 0;
    for (int at = (int) end; at < in.size(); ) {
      String option = in.option(at++);
      switch (option) {
        case "NX", "XX" -> condition = Arguments.exclusive(option, condition);
        case "KEEPTTL" -> expiry = Arguments.exclusive(option, expiry);
        case "EX", "PX", "EXAT", "PXAT" -> {
          expiry = Arguments.exclusive(option, expiry);
          ttlAt = at++ - 1;
        }
        default -> throw CommandException.syntax();
      }
    }
    Optional<Ttl> ttl = ttlAt == 0 ? Optional.empty() : Optional.of(Ttl.ofOption(in, ttlAt));
    boolean keeps = expiry.equals("KEEPTTL");
    List<Step> steps = new ArrayList<>();
    for (int at = 2; at < end; at += 2) {
      Key key = in.key(at);
      if (!condition.isEmpty() && keys.exists(key) != condition.equals("XX")) {
        return ReplyValue.integer(0);
      }
      Step set =
          new Step.Make(SetCommand.change(key, in.argument(at + 1), ttl, keeps, Condition.ALWAYS));
      steps.add(ttl.map(it -> it.exactly(set, in)).orElse(set));
    }
    var _ = new StepPlan(steps, StepAnswers::ok).runOn(keys);
    return ReplyValue.integer(1);
  }

  private static ReplyValue delete(Arguments in, Keys keys) {
    if (in.size() != 2 && in.size() != 4) {
      throw CommandException.arity(in.command());
    }
    Key key = in.key(1);
    boolean deletes = keys.exists(key) && (in.size() == 2 || holds(in, keys, key));
    return ReplyValue.integer(deletes && keys.delete(key) ? 1 : 0);
  }

  private static boolean holds(Arguments in, Keys keys, Key key) {
    if (keys.collectionType(key) != null) {
      throw new CommandException("ERR Key should be of string type if conditions are specified");
    }
    Bytes value = Objects.requireNonNull(keys.string(key));
    return switch (in.option(2)) {
      case "IFEQ" -> in.argument(3).equals(value);
      case "IFNE" -> !in.argument(3).equals(value);
      case "IFDEQ" -> hasDigest(value, in.argument(3));
      case "IFDNE" -> !hasDigest(value, in.argument(3));
      default ->
          throw new CommandException("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
    };
  }

  /** A digest is the 64 bits of XXH3, in hexadecimal. */
  private static boolean hasDigest(Bytes value, Bytes digest) {
    String actual = HexFormat.of().toHexDigits(Hashing.xxh3_64().hashBytesToLong(value.array()));
    if (digest.length() != actual.length()) {
      throw new CommandException("ERR must be exactly 16 hexadecimal characters");
    }
    return actual.equalsIgnoreCase(Arguments.latin1(digest));
  }
}
