package dev.memdi.edge.resp.plan;

/** An error reply to a command. Its message starts with the error code, such as {@code ERR}. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CommandException(String message) {
    super(message, null, false, false); // no stack trace: this is a reply, not a bug
  }

  public static CommandException syntax() {
    return new CommandException("ERR syntax error");
  }

  public static CommandException notAnInteger() {
    return new CommandException("ERR value is not an integer or out of range");
  }

  public static CommandException arity(String command) {
    return new CommandException("ERR wrong number of arguments for '" + command + "' command");
  }

  /** Whether the user may not do this. */
  public boolean isDenial() {
    return line().startsWith(Errors.DENIED);
  }

  public String line() {
    return String.valueOf(getMessage());
  }
}
