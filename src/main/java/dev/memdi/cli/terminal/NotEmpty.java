package dev.memdi.cli.terminal;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Refuses an empty argument. An unset variable of a script must not switch a condition off. */
public final class NotEmpty implements ITypeConverter<String> {
  @Override
  public String convert(String text) {
    if (text.isEmpty()) {
      throw new TypeConversionException("it is empty");
    }
    return text;
  }
}
