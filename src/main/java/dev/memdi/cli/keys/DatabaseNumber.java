package dev.memdi.cli.keys;

import dev.memdi.api.Database;
import dev.memdi.cli.terminal.TerminalText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Checks the value of {@code -n} and of {@code select}. */
final class DatabaseNumber implements ITypeConverter<String> {
  /** The environment variable with the database. */
  static final String VARIABLE = "MEMDI_DB";

  @Override
  public String convert(String text) {
    if (!text.matches("0|[1-9]\\d?") || Integer.parseInt(text) >= Database.COUNT) {
      throw new TypeConversionException(
          "'%s' is no database: give a number from 0 to %d"
              .formatted(TerminalText.masked(text), Database.COUNT - 1));
    }
    return text;
  }
}
