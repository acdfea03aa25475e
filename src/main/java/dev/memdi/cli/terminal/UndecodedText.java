package dev.memdi.cli.terminal;

import java.util.Optional;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Finds input that Java could not decode. Java puts U+FFFD in place of such bytes, so the original
 * is gone, and the rest must not be stored.
 */
public final class UndecodedText {
  private UndecodedText() {}

  /** Throws a {@link ParameterException} if an argument of the process is damaged. */
  public static void refuseIn(ParseResult parsed) {
    for (String argument : parsed.originalArgs()) {
      Optional<String> problem = problem(argument, System.getProperty("sun.jnu.encoding", "?"));
      if (problem.isPresent()) { // it is not shown, since it may have a secret
        throw new ParameterException(
            parsed.asCommandLineList().getLast(), "an argument " + problem.get());
      }
    }
  }

  /** Returns an error message with advice if the text is damaged. */
  public static Optional<String> problem(String text, String encoding) {
    return text.contains("\uFFFD")
        ? Optional.of(
            ("has bytes that are no text in this locale (encoding %s): use UTF-8, and set"
                    + " LC_ALL=C.UTF-8. A value of any bytes can come from a file: set KEY --file"
                    + " FILE")
                .formatted(encoding))
        : Optional.empty();
  }
}
