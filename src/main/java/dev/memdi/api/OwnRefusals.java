package dev.memdi.api;

/**
 * Tells memdi's own refusals from the errors that Redis has too. A program expects only the latter
 * in the middle of a transaction or a script, so the former undo it.
 *
 * <p>Replicas decide by these methods when they replay a log. Their answers must never change for a
 * refusal that a shard can give. The constants are fixed parts of the errors, as in {@link
 * RefusalKind}.
 */
@Internal
public final class OwnRefusals {
  /** The error of a command that goes over its bound on work. */
  public static final String TOO_MUCH_WORK =
      "ERR this command needs too much work at once, and changed nothing: use smaller ranges or counts, of at most 50000 elements";

  /** A part of the error of a command that has a bug. */
  public static final String INTERNAL = "failed with an internal error";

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

  /** The end of the error of a script that is over a limit. */
  public static final String SCRIPT_LIMIT = ". It changed nothing";

  public static final String NOT_IN_SCRIPTS = "ERR the script calls '";
  public static final String RAISE = ", or raise memdi.";

  /** The end of the error of a script that the scripts before it have left no steps. */
  public static final String NO_STEPS_LEFT = " steps: send this one on its own" + SCRIPT_LIMIT;

  public static final String PATTERN_LEAVES_SHARD =
      "CROSSSLOT Keys of a pattern may be in different shards, and redirects are on or"
          + " a node has an earlier version: put the key's {hash tag} before the *";

  private OwnRefusals() {}

  /**
   * Whether Redis would have run the command. Redis refuses for full memory and permissions too.
   */
  public static boolean contains(Refusal refusal) {
    return switch (refusal.kind()) {
      case COMMAND_ERROR, NO_SUCH_INDEX, LARGE_SEARCH -> false;
      case WRONG_TYPE, DENIED, NOT_A_DECIMAL, FULL, DISK_FULL, QUOTA -> false;
      default -> !refusal.isOfTheData();
    };
  }

  /** Whether the steps of a write may share the limit, so that this one may succeed alone. */
  public static boolean isOfSharedLimit(Refusal refusal) {
    return refusal instanceof Refusal.TooLarge
        || refusal.kind() == RefusalKind.TOO_MANY_COLLECTIONS
        || refusal.kind() == RefusalKind.SHARED_LIMIT_ERROR;
  }
}
