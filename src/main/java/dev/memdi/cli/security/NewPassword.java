package dev.memdi.cli.security;

import dev.memdi.access.Secrets;
import dev.memdi.api.Bytes;
import dev.memdi.api.TextFile;
import dev.memdi.cli.terminal.StandardStreams;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.Optional;

/** Asks for a new password. It is never an option, since everyone can list those. */
final class NewPassword {
  private static final int MIN_CHARACTERS = 8;

  private NewPassword() {}

  /** Reads it from the terminal, twice, or else the first line of standard input. */
  static String ask(PrintWriter err) throws IOException {
    Optional<Console> terminal = StandardStreams.terminal();
    if (terminal.isEmpty()) {
      return checked(firstLine());
    }
    String first = read(terminal.get(), err, "Password: ");
    if (!first.equals(read(terminal.get(), err, "Again: "))) {
      throw new IOException("the two passwords differ: try again");
    }
    return checked(first);
  }

  /** Reads a generated secret or a password from the first line of standard input. */
  static String given() throws IOException {
    String secret = firstLine();
    return Secrets.isGenerated(Bytes.utf8(secret)) ? secret : checked(secret);
  }

  private static String firstLine() throws IOException {
    return Objects.requireNonNullElse(new TextFile.Lines(System.in).next(), "");
  }

  private static String read(Console console, PrintWriter err, String prompt) {
    err.print(prompt);
    err.flush();
    char[] typed = console.readPassword();
    return typed == null ? "" : new String(typed);
  }

  static String checked(String password) throws IOException {
    if (password.length() < MIN_CHARACTERS) {
      throw new IOException("a password needs at least %d characters".formatted(MIN_CHARACTERS));
    }
    Optional<String> flaw = Secrets.flaw(password);
    if (flaw.isPresent()) {
      throw new IOException("the password " + flaw.get());
    }
    if (Secrets.isGenerated(Bytes.utf8(password))) {
      throw new IOException("this is a generated secret: choose another password");
    }
    return password;
  }
}
