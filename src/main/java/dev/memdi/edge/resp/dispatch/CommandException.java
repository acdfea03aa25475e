package dev.memdi.edge.resp.dispatch;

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

  /** For an existing subcommand with wrong arguments. */
  public static CommandException subcommand(Call call) {
    return new CommandException(
        "ERR unknown subcommand or wrong number of arguments for '%s'. Try %s HELP."
            .formatted(CommandTable.cut(call.word(1)), call.option(0)));
  }

  /** Whether the user may not do this. */
  public boolean isDenial() {
    return line().startsWith(Errors.DENIED);
  }

  public String line() {
    return String.valueOf(getMessage());
  }
}
