package dev.memdi;

import java.util.List;

/** A server cannot start on this machine. Each problem is one line of text for the operator. */
public final class CannotStartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // List.copyOf returns a serializable list
  private final List<String> problems;

  public CannotStartException(List<String> problems) {
    super(String.join("\n", problems));
    this.problems = List.copyOf(problems);
  }

  public List<String> problems() {
    return problems;
  }
}
