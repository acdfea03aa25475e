package dev.memdi.command;

import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An error reply to a command. A command that throws it has changed nothing. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Refusal refusal;
  private final boolean isOfMissingKey;

  /** The line starts with the error code, such as {@code ERR}. */
  public CommandException(String line) {
    this(line, null, false);
  }

  public CommandException(Refusal refusal) {
    this(line(refusal), refusal, false);
  }

  public CommandException(Outcome.Unknown unknown) {
    this("UNKNOWN the write may have been done: " + unknown.why());
  }

  private CommandException(String line, @Nullable Refusal refusal, boolean isOfMissingKey) {
    super(line, null, false, false); // no stack trace: this is a reply, not a bug
    this.refusal = refusal;
    this.isOfMissingKey = isOfMissingKey;
  }

  /** An {@code ERR} where Redis may run the command: one of {@link OwnRefusals}. */
  public static CommandException own(String message) {
    return new CommandException(RefusalKind.OTHER.with(message));
  }

  public static void throwIf(Optional<? extends Refusal> refusal) {
    if (refusal.isPresent()) {
      throw new CommandException(refusal.get());
    }
  }

  public static CommandException syntax() {
    return new CommandException("ERR syntax error");
  }

  public static CommandException notAnInteger() {
    return new CommandException("ERR value is not an integer or out of range");
  }

  public static CommandException noSuchKey() {
    return missingKey("ERR no such key");
  }

  public static CommandException missingKey(String line) {
    return new CommandException(line, null, true);
  }

  boolean isOfMissingKey() {
    return isOfMissingKey || hasCode("NOGROUP");
  }

  public static CommandException readOnly() {
    return new CommandException("READONLY You can't write against a read only replica.");
  }

  public static CommandException noReplicas() {
    return new CommandException("NOREPLICAS Not enough good replicas to write.");
  }

  public static CommandException inClusterMode(String what) {
    return new CommandException("ERR " + what + " is not allowed in cluster mode");
  }

  public static CommandException arity(String command) {
    return new CommandException("ERR wrong number of arguments for '" + command + "' command");
  }

  /** The error for invalid arguments of a subcommand. */
  public static CommandException badSubcommand(Arguments in) {
    return new CommandException(
        "ERR unknown subcommand or wrong number of arguments for '%s'. Try %s HELP."
            .formatted(in.argument(1), in.option(0)));
  }

  /** The error for a dump, or a piece of one, that can't be read. */
  public static CommandException badData(String reason) {
    return new CommandException(OwnRefusals.UNREADABLE_DUMP + reason);
  }

  /** Whether the user may not do this. */
  public boolean isDenial() {
    return hasCode("NOPERM");
  }

  public boolean hasCode(String code) {
    return ReplyValue.Failure.codeOf(line()).equals(code);
  }

  public String line() {
    return String.valueOf(getMessage());
  }

  public Refusal refusal() {
    return refusal == null ? Refusal.Invalid.ofCommand(line()) : refusal;
  }

  /** The outcome of the command. It is unknown if some of its steps may have been done. */
  public Outcome outcome() {
    return hasCode("UNKNOWN")
        ? new Outcome.Unknown(line().substring("UNKNOWN ".length()))
        : new Outcome.Refused(refusal());
  }

  /** The Redis error for a refusal. */
  public static String line(Refusal refusal) {
    return switch (refusal) {
      case Refusal.NotAnInteger _ -> "ERR value is not an integer or out of range";
      case Refusal.Overflow _ -> "ERR increment or decrement would overflow";
      case Refusal.CrossShard _ -> "CROSSSLOT " + refusal.message();
      case Refusal.Busy busy when busy.kind() == RefusalKind.FULL ->
          "OOM command not allowed when used memory > 'maxmemory'."; // clients search for this text
      case Refusal.Busy busy when busy.isLackOfRoom() -> "OOM " + busy.message();
      case Refusal.Busy busy -> "BUSY " + busy.message();
      case Refusal.Unavailable unavailable -> "CLUSTERDOWN " + unavailable.message();
      case Refusal.Invalid invalid -> lineOfKind(invalid);
      case Refusal.ConditionFailed _, Refusal.TooLarge _, Refusal.AckUnavailable _ ->
          "ERR " + refusal.message();
    };
  }

  private static String lineOfKind(Refusal.Invalid invalid) {
    return switch (invalid.kind()) {
      case WRONG_TYPE -> "WRONGTYPE Operation against a key holding the wrong kind of value";
      case DENIED -> "NOPERM " + invalid.message();
      case NEEDS_LEADER -> "NEEDLEADER " + invalid.message();
      case FROZEN -> "FROZEN " + invalid.message();
      case STANDBY -> "READONLY " + invalid.message();
      case SIBLINGS -> "SIBLINGS " + invalid.message();
      case NEEDS_CONTEXT -> "NEEDCONTEXT " + invalid.message();
      default -> invalid.commandError().orElseGet(() -> "ERR " + invalid.message());
    };
  }
}
