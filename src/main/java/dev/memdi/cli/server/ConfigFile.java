package dev.memdi.cli.server;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigParseable;
import com.typesafe.config.ConfigValue;
import dev.memdi.api.TextFile;
import dev.memdi.config.RedisConfText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
    String text = checkedText(file);
    if (RedisConfText.matches(text)) {
      throw new ConfigException.Generic("--config " + file + ": " + RedisConfText.advice(file));
    }
    var options = ConfigParseOptions.defaults().setAllowMissing(false);
    return ConfigFactory.parseFile(file.toFile(), options.setIncluder(new CheckedIncludes(null)));
  }

  /** Empty for a pipe, which can be read once only. */
  private static String checkedText(Path file) {
    try {
      String text = Files.isRegularFile(file) ? TextFile.read(file) : "";
      if (text.strip().contains("\n") && !Files.readString(file).contains("\n")) {
        // HOCON's parser would see one line, so a comment would hide all settings after it.
        throw new IOException(file + " has lines that end with CR only: save the file with LF");
      }
      return text;
    } catch (IOException e) {
      throw new ConfigException.Generic("--config " + e.getMessage(), e);
    }
  }

  /** Lists settings that have no effect but were probably meant to have one. */
  public static List<String> warnings(Path file, Config read) {
    ConfigObject root = read.root();
    List<String> warnings = new ArrayList<>();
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

  /** Checks each included file before HOCON's parser reads it, which replaces invalid bytes. */
  private record CheckedIncludes(@Nullable ConfigIncluder standard)
      implements ConfigIncluder, ConfigIncluderFile {
    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
      return new CheckedIncludes(fallback);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
      ConfigParseable found = context.relativeTo(withExtension(name));
      if (found != null && found.origin().filename() != null) {
        var _ = checkedText(Path.of(found.origin().filename()));
      }
      return requireNonNull(standard).include(context, name);
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
      var _ = checkedText(Path.of(withExtension(file.getPath())));
      return ((ConfigIncluderFile) requireNonNull(standard)).includeFile(context, file);
    }

    private static String withExtension(String name) {
      return name.matches(".*\\.(conf|json|properties)") ? name : name + ".conf";
    }
  }
}
