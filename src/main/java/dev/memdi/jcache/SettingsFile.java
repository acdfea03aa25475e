package dev.memdi.jcache;

import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import javax.cache.CacheException;

/**
 * The properties of a {@code CacheManager} in a file. Hibernate and Spring Boot pass a provider
 * only URIs of files, and Hibernate passes no properties.
 */
final class SettingsFile {
  private SettingsFile() {}

  static boolean isAt(URI uri) {
    return uri.isAbsolute()
        && !uri.getScheme().startsWith("memdi")
        && uri.toString().endsWith(".properties");
  }

  static Properties read(URI uri) {
    Properties properties = new Properties();
    try (Reader text = new InputStreamReader(uri.toURL().openStream(), StandardCharsets.UTF_8)) {
      properties.load(text);
    } catch (IOException | IllegalArgumentException e) {
      throw new CacheException("cannot read the settings in " + uri + ": " + e.getMessage(), e);
    }
    return properties;
  }
}
