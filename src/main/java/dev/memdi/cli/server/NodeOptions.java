package dev.memdi.cli.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Durability;
import dev.memdi.api.jdk.Words;
import dev.memdi.config.MisplacedKeys;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * Builds the configuration of a node. In order of precedence: the command line, system properties,
 * the file, the Pekko settings of a server, and the defaults.
 */
public final class NodeOptions {
  private static final String SERVER = "memdi-server.conf";
  private static final String CANONICAL_HOST = "pekko.remote.artery.canonical.hostname";

  private Config flags = ConfigFactory.empty();

  /** Sets {@code key}. Errors in the value are reported with the name of {@code option}. */
  public NodeOptions with(String key, Object value, String option) {
    flags = ConfigValueFactory.fromAnyRef(value, option).atPath(key).withFallback(flags);
    return this;
  }

  /** Adds the value of a {@code --set}. */
  void set(Setting setting) {
    with(setting.key() + " = " + setting.value(), "--set " + setting.key());
    MisplacedKeys.refuse(flags);
  }

  /** Reports errors in the configuration as errors in the command line, without a stack trace. */
  public static <T> T asUsageError(CommandSpec spec, Supplier<T> reading) {
    try {
      return reading.get();
    } catch (ConfigException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  /** Sets host and port of {@code section}. */
  void address(String section, String text, String option, CommandSpec spec) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      throw new ParameterException(
          spec.commandLine(), option + " " + text + ": expected HOST:PORT, as in 127.0.0.1:3001");
    }
    String host = text.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    with(section + ".host", bracketed ? host.substring(1, host.length() - 1) : host, option);
    with(section + ".port", text.substring(colon + 1), option);
  }

  /** Adds settings in HOCON, such as {@code memdi.cluster.expect = 1}. */
  public NodeOptions with(String hocon, String option) {
    ConfigParseOptions origin = ConfigParseOptions.defaults().setOriginDescription(option);
    flags = ConfigFactory.parseString(hocon, origin).withFallback(flags);
    return this;
  }

  /**
   * Returns the whole configuration.
   *
   * @param file the configuration file; if empty, {@code application.conf} in the class path, or
   *     the file in the system property {@code config.file}
   * @throws ConfigException if it has a reference to an undefined setting
   */
  Config read(Optional<Config> file) {
    Config application = file.orElseGet(ConfigFactory::defaultApplication);
    return withDefaults(
        flags.withFallback(ConfigFactory.defaultOverrides()).withFallback(application));
  }

  /** Like {@link #read}, but without system properties and without any file of the user. */
  public Config readOverDefaults() {
    return withDefaults(flags);
  }

  private static Config withDefaults(Config chosen) {
    ConfigParseOptions strict = ConfigParseOptions.defaults().setAllowMissing(false);
    Config whole =
        chosen
            .withFallback(ConfigFactory.parseResources(SERVER, strict))
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();
    return withBracketsAroundNumbers(whole);
  }

  /** Adds brackets to an IPv6 address, because Pekko uses it in URLs. */
  private static Config withBracketsAroundNumbers(Config config) {
    String host = config.getString(CANONICAL_HOST);
    return host.contains(":") && !host.startsWith("[")
        ? config.withValue(
            CANONICAL_HOST,
            ConfigValueFactory.fromAnyRef(
                "[" + host + "]", config.getValue(CANONICAL_HOST).origin().description()))
        : config;
  }

  /** A setting from {@code --set}: {@code key=value}, or {@code key: value} as in a file. */
  public record Setting(String key, String value) {

    /** Parses the text of the option for picocli. */
    public static final class Converter implements ITypeConverter<Setting> {
      @Override
      public Setting convert(String text) {
        String[] parts = text.split("[=:]", 2);
        if (parts.length < 2 || parts[0].isBlank()) {
          throw new TypeConversionException(
              "'" + text + "': expected KEY=VALUE, as in memdi.cluster.expect=1");
        }
        return new Setting(parts[0].strip(), parts[1].strip());
      }
    }
  }

  /** Converts between a durability and its name in the settings. */
  public static final class DurabilityWord implements ITypeConverter<Durability> {
    @Override
    public Durability convert(String word) {
      List<String> words = Stream.of(Durability.values()).map(Words::of).toList();
      if (!words.contains(word)) {
        throw new TypeConversionException(
            "'%s' is not %s".formatted(word, String.join(" or ", words)));
      }
      return Durability.valueOf(word.toUpperCase(Locale.ROOT));
    }
  }
}
