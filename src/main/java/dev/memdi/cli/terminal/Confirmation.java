package dev.memdi.cli.terminal;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Asks a person whether an order is meant. Without a terminal there is nobody to ask. */
public final class Confirmation {
  private static final Set<String> CONSENT = Set.of("y", "yes");

  /** The person on the terminal did not agree. */
  public static final class DeclinedException extends IOException {
    private static final long serialVersionUID = 1L;

    public DeclinedException(String message) {
      super(message);
    }
  }

  @Option(names = "--yes", description = "Do not ask on a terminal.")
  private boolean yes;

  /** Fails if the person on the terminal does not agree. */
  public void ask(String question, PrintWriter err) throws IOException {
    Optional<Console> terminal = Optional.ofNullable(System.console()).filter(Console::isTerminal);
    if (yes || terminal.isEmpty()) {
      return;
    }
    err.print(question + " [y/N] ");
    err.flush();
    if (!isConsent(terminal.get().readLine())) {
      throw new DeclinedException("nothing was done");
    }
  }

  /**
   * @param answer null at the end of the input
   */
  public static boolean isConsent(@Nullable String answer) {
    return answer != null && CONSENT.contains(answer.strip().toLowerCase(Locale.ROOT));
  }
}
