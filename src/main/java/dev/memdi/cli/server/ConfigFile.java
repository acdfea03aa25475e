package dev.memdi.cli.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import dev.memdi.config.RedisConfText;
import dev.memdi.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads the configuration file of {@code --config}, and checks it for likely mistakes. */
public final class ConfigFile {
  private static final String SECTION = "memdi";

  private ConfigFile() {}

  /**
   * Reads the file without resolving its references.
   *
   * @throws ConfigException with one line that says why the file cannot be read, or where it is not
   *     HOCON
   */
  public static Config read(Path file) {
    if (!Files.exists(file)) {
      throw new ConfigException.Generic("--config " + file + ": no such file");
    }
    if (Files.isDirectory(file)) {
      throw new ConfigException.Generic("--config " + file + ": is a directory, not a file");
    }
    if (!Files.isReadable(file)) {
      throw new ConfigException.Generic(
          "--config %s: user %s cannot read it".formatted(file, System.getProperty("user.name")));
    }
    try {
      if (RedisConfText.isIn(file)) {
        throw new ConfigException.Generic("--config " + file + ": " + RedisConfText.advice(file));
      }
      var _ = text(file);
    } catch (IOException e) {
      if (!(e instanceof TextFile.NotUtf8Exception other) || other.isUtf16()) {
        throw new ConfigException.Generic("--config " + e.getMessage(), e);
      }
      // only a warning, since the bytes may be in a comment
    }
    return ConfigFactory.parseFile(
        file.toFile(), ConfigParseOptions.defaults().setAllowMissing(false));
  }

  /** Empty for a pipe, which can be read once only. */
  private static String text(Path file) throws IOException {
    return Files.isRegularFile(file) ? TextFile.read(file) : "";
  }

  /** Lists settings that have no effect but were probably meant to have one. */
  public static List<String> warnings(Path file, Config read) {
    ConfigObject root = read.root();
    List<String> warnings = new ArrayList<>(misread(file));
    if (root.isEmpty()) {
      warnings.add(file + " has no settings: all defaults apply");
    }
    ConfigObject sections = ConfigFactory.defaultReferenceUnresolved().getObject(SECTION);
    for (Map.Entry<String, ConfigValue> entry : root.entrySet()) {
      if (sections.containsKey(entry.getKey())) {
        warnings.add(
            "%s sets '%s', which memdi does not read: did you mean %s.%s?"
                .formatted(
                    entry.getValue().origin().description(),
                    entry.getKey(),
                    SECTION,
                    entry.getKey()));
      }
    }
    return warnings;
  }

  /** Reports text that HOCON's parser reads otherwise than an editor shows it. */
  private static List<String> misread(Path file) {
    try {
      return text(file).contains("\n") && !Files.readString(file).contains("\n")
          ? List.of(file + ": its lines end with CR only, so a comment hides the rest; use LF")
          : List.of();
    } catch (IOException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }
}
