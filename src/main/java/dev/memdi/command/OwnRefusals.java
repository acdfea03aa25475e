package dev.memdi.command;

import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import java.util.List;

/**
 * Tells memdi's own refusals from the errors that Redis has too. A program expects only the latter
 * in the middle of a transaction or a script, so the former undo it.
 *
 * <p>Replicas decide by these methods when they replay a log. Their answers must never change for a
 * refusal that a shard can give. The constants are fixed parts of the errors, as in {@link
 * RefusalKind}.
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

  /** The end of the error of releases up to 0.5.0 for a cursor that the node does not know. */
  private static final String UNKNOWN_CURSOR = ": start again with 0";

  /** The end of the error of a script that is over a limit. */
  public static final String SCRIPT_LIMIT = ". It changed nothing";

  /** The end of the error of a script that the scripts before it have left no steps. */
  public static final String NO_STEPS_LEFT = " steps: send this one on its own" + SCRIPT_LIMIT;

  public static final String PATTERN_LEAVES_SHARD =
      "CROSSSLOT Keys of a pattern may be in different shards, and redirects are on or"
          + " a node has an earlier version: put the key's {hash tag} before the *";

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

  /**
   * Whether Redis would have run the command. Redis refuses for full memory and permissions too.
   */
  public static boolean contains(Refusal refusal) {
    return switch (refusal) {
      case Refusal.Busy busy -> !busy.isLackOfRoom();
      case Refusal.Invalid invalid ->
          switch (RefusalKind.of(invalid)) {
            case COMMAND_ERROR -> isOwnError(invalid.commandError().orElseThrow());
            case WRONG_TYPE, DENIED, NOT_A_DECIMAL -> false;
            case NO_KEYSPACE, FROZEN, NEEDS_LEADER, SIBLINGS, NEEDS_CONTEXT, LARGE_VALUE, OTHER ->
                true;
          };
      default -> !refusal.isOfTheData();
    };
  }

  private static boolean isOwnError(String line) {
    return line.contains(CommandException.INTERNAL)
        || line.startsWith(UNREADABLE_DUMP)
        || ENDINGS.stream().anyMatch(line::endsWith);
  }

  /** Whether the steps of a write may share the limit, so that this one may succeed alone. */
  public static boolean isOfSharedLimit(Refusal refusal) {
    return refusal instanceof Refusal.TooLarge
        || (refusal instanceof Refusal.Invalid(String message)
            && (message.endsWith(TOO_MANY_COLLECTIONS) || message.endsWith(NO_STEPS_LEFT)));
  }
}
