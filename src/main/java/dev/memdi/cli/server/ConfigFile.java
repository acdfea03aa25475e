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
import dev.memdi.api.TextFile;
import dev.memdi.config.MisplacedKeys;
import dev.memdi.config.RedisConfText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the configuration file of {@code --config}, and checks it for likely mistakes. */
public final class ConfigFile {
  private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");
  private static final int MAX_INCLUDE_DEPTH = 50;

  private ConfigFile() {}

  /**
   * Reads the file without resolving its references.
   *
   * @throws ConfigException with one line that says why the file cannot be read, or where it is
   *     wrong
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
    Config read = parse(file, 0);
    MisplacedKeys.refuse(read);
    return read;
  }

  /** HOCON's own reader would replace invalid bytes, and not end a comment at a lone CR. */
  private static Config parse(Path file, int depth) {
    String text;
    try {
      text = TextFile.read(file);
    } catch (IOException e) {
      throw new ConfigException.Generic("--config " + e.getMessage(), e);
    }
    if (depth == 0 && RedisConfText.matches(text)) {
      throw new ConfigException.Generic("--config " + file + ": " + RedisConfText.advice(file));
    } else if (depth > MAX_INCLUDE_DEPTH) {
      throw new ConfigException.Generic("--config " + file + ": its includes form a cycle");
    }
    return ConfigFactory.parseString(
        text,
        ConfigParseOptions.defaults()
            .setOriginDescription(file.toString())
            .setSyntaxFromFilename(file.toString())
            .setIncluder(new Includes(file, depth + 1, null)));
  }

  /** Warns of a file that was probably meant to have settings. */
  public static List<String> warnings(Path file, Config read) {
    return read.root().isEmpty()
        ? List.of(file + " has no settings: all defaults apply")
        : List.of();
  }

  /** Reads the files that {@code parent} includes, and leaves all else to HOCON's includer. */
  private record Includes(Path parent, int depth, @Nullable ConfigIncluder standard)
      implements ConfigIncluder, ConfigIncluderFile {
    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
      return new Includes(parent, depth, fallback);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
      return read(parent.resolveSibling(name).toString()).orElseGet(() -> resource(context, name));
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
      return read(file.getPath()).orElseThrow(() -> missing(file.getPath()));
    }

    /** HOCON would skip a missing file, and with it such settings as those of TLS. */
    private ConfigException missing(String name) {
      return new ConfigException.Generic(
          "--config %s includes %s, which user %s cannot find"
              .formatted(parent, name, System.getProperty("user.name")));
    }

    private ConfigObject resource(ConfigIncludeContext context, String name) {
      try {
        return requireNonNull(standard)
            .include(context.setParseOptions(context.parseOptions().setAllowMissing(false)), name);
      } catch (ConfigException.IO e) {
        throw missing(name);
      }
    }

    /** In HOCON, a name without an extension stands for the files of all three formats. */
    private Optional<ConfigObject> read(String name) {
      return (EXTENSIONS.stream().anyMatch(name::endsWith)
              ? Stream.of(name)
              : EXTENSIONS.stream().map(name::concat))
          .map(Path::of)
          .filter(Files::exists)
          .map(file -> parse(file, depth).root())
          .reduce(ConfigObject::withFallback);
    }
  }
}
