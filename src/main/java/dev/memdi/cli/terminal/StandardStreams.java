package dev.memdi.cli.terminal;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;

/**
 * Where commands on keys read and write the bytes of values.
 *
 * @param in empty while commands come from it
 * @param isTerminal whether {@code out} is one; the answer may take a tenth of a second
 */
public record StandardStreams(
    Optional<InputStream> in, PrintStream out, BooleanSupplier isTerminal) {
  public static StandardStreams ofProcess() {
    return new StandardStreams(Optional.of(System.in), System.out, StandardStreams::askSystem);
  }

  /** The console, if both standard input and standard output are a terminal. */
  public static Optional<Console> terminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  public StandardStreams withoutInput() {
    return new StandardStreams(Optional.empty(), out, isTerminal);
  }

  /** Java has a console only if the input is a terminal too. */
  private static boolean askSystem() {
    try {
      return TerminalProvider.load("ffm").isSystemStream(SystemStream.Output);
    } catch (IOException | LinkageError e) {
      return terminal().isPresent();
    }
  }
}
