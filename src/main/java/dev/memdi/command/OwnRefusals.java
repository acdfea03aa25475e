package dev.memdi.command;

import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import java.util.List;

/**
 * Tells memdi's own refusals from the errors that Redis has too. A program expects only the latter
 * in the middle of a transaction or a script, so the former undo it.
 *
 * <p>Replicas decide by these methods when they replay a log. Their answers must never change for a
 * refusal that a shard can give.
 */
public final class OwnRefusals {
  public static final String TOO_MANY_COLLECTIONS = "one write creates too many collections";

  public static final String TOO_MANY_TO_COPY =
      "ERR this key has too many elements to be copied at once: copy it in ranges";

  public static final String USE_IN_A_WRITE =
      "ERR the use of keys can't be read in a script or with a write";

  public static final String NO_POSITION_LEFT =
      "ERR this list has no position left at this end: move its elements to a new list";

  /** The start of the error for a payload whose checksum is right, so that Redis could read it. */
  public static final String UNREADABLE_DUMP = "ERR Bad data format: ";

  /** The end of the error for one library too many. */
  public static final String TOO_MANY_LIBRARIES = " libraries: delete or merge some";

  /** The end of the error for a cursor that another node or an earlier process has returned. */
  public static final String UNKNOWN_CURSOR = ": start again with 0";

  /** The end of the error of a script that is over a limit. */
  public static final String SCRIPT_LIMIT = ". It changed nothing";

  /** The end of the error of a script that the scripts before it have left no steps. */
  public static final String NO_STEPS_LEFT = " steps: send this one on its own" + SCRIPT_LIMIT;

  public static final String PATTERN_LEAVES_SHARD =
      "CROSSSLOT Keys of a pattern may be in different shards, and redirects are on or"
          + " a node has an earlier version: put the key's {hash tag} before the *";

  private static final String NO_DECIMAL = "' is not a decimal number";

  private static final List<String> ENDINGS =
      List.of(
          CommandException.TOO_MUCH_WORK,
          TOO_MANY_COLLECTIONS,
          TOO_MANY_TO_COPY,
          USE_IN_A_WRITE,
          NO_POSITION_LEFT,
          TOO_MANY_LIBRARIES,
          UNKNOWN_CURSOR,
          SCRIPT_LIMIT,
          PATTERN_LEAVES_SHARD);

  private OwnRefusals() {}

  /** Whether Redis would have run the command. Redis refuses for full memory and rights too. */
  public static boolean contains(Refusal refusal) {
    return switch (refusal) {
      case Refusal.Busy busy -> !busy.isLackOfRoom();
      case Refusal.Invalid error when error.commandError().isPresent() ->
          error.message().contains(CommandException.INTERNAL)
              || error.commandError().get().startsWith(UNREADABLE_DUMP)
              || ENDINGS.stream().anyMatch(error.message()::endsWith);
      case Refusal.Invalid other ->
          !(other.isWrongType() || other.isDenied() || other.message().endsWith(NO_DECIMAL));
      default -> !refusal.isOfTheData();
    };
  }

  /** Whether the steps of a write may share the limit, so that this one may succeed alone. */
  public static boolean isOfSharedLimit(Refusal refusal) {
    return refusal instanceof Refusal.TooLarge
        || (refusal instanceof Refusal.Invalid(String message)
            && (message.endsWith(TOO_MANY_COLLECTIONS) || message.endsWith(NO_STEPS_LEFT)));
  }

  /** The one error of Redis that has no type of its own, and is no command's error either. */
  public static Refusal notADecimal(Key key) {
    return new Refusal.Invalid("the value of key '" + key + NO_DECIMAL);
  }
}
