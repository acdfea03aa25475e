package dev.memdi.cli.server;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A setting from {@code --set}: {@code key=value}, or {@code key: value} as in a file. */
public record SettingOption(String key, String value) {

  /** Parses the text of the option for picocli. */
  public static final class Converter implements ITypeConverter<SettingOption> {
    @Override
    public SettingOption convert(String text) {
      int sign = 0;
      while (sign < text.length() && text.charAt(sign) != '=' && text.charAt(sign) != ':') {
        sign++;
      }
      String key = text.substring(0, sign).strip();
      if (key.isEmpty() || sign == text.length()) {
        throw new TypeConversionException(
            "'" + text + "': expected KEY=VALUE, as in memdi.cluster.expect=1");
      }
      return new SettingOption(key, text.substring(sign + 1).strip());
    }
  }
}
