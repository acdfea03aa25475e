package dev.memdi.cli.terminal;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Asks the user to confirm a command. Without a terminal, the command goes ahead. */
public final class Confirmation {
  private static final Set<String> CONSENT = Set.of("y", "yes");

  /** The person on the terminal did not agree. */
  public static final class DeclinedException extends IOException {
    private static final long serialVersionUID = 1L;

    public DeclinedException(String message) {
      super(message);
    }
  }

  /** Confirms a command that destroys data: the user must type a word, or give {@code --yes}. */
  public static final class Typed {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
        names = "--yes",
        description = "Do not ask. Without a terminal, the command needs this option.")
    private boolean yes;

    /** Throws a {@link ParameterException} if there is no way to confirm. */
    public void requirePossible() {
      if (!yes && StandardStreams.terminal().isEmpty()) {
        throw new ParameterException(spec.commandLine(), "nobody can confirm this here: add --yes");
      }
    }

    /** Fails with the message {@code declined} unless the user types {@code word}. */
    public void ask(String prompt, String word, String declined, PrintWriter err)
        throws IOException {
      requirePossible();
      if (!yes) {
        err.print(prompt);
        err.flush();
        if (!word.equals(StandardStreams.terminal().orElseThrow().readLine())) {
          throw new DeclinedException(declined);
        }
      }
    }
  }

  @Option(names = "--yes", description = "Do not ask on a terminal.")
  private boolean yes;

  /** Fails if the person on the terminal does not agree. */
  public void ask(String question, PrintWriter err) throws IOException {
    Optional<Console> terminal = StandardStreams.terminal();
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
