package dev.memdi.command;

/** The part of a row of the command table that the edges and the scripts both check. */
public interface CommandInfo {
  /** In lower case; a subcommand has its parent's name in front, as in {@code client|id}. */
  String name();

  /** The number of arguments including the name; if negative, the minimum. */
  int arity();

  default boolean takes(int arguments) {
    return arity() >= 0 ? arguments == arity() : arguments >= -arity();
  }

  /** Whether the row has Redis' flag {@code noscript}, or is one of memdi's own for connections. */
  default boolean isNoScript() {
    return false;
  }
}
