package dev.memdi.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Ports;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import javax.cache.Caching;
import org.jsr107.tck.CacheTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.Result;
import org.junit.runner.manipulation.Filter;

/** The provider passes the tests of the specification, over the network. */
@Tag("cluster")
@Tag("long")
class JCacheTckTest {
  private static final Set<String> EXCLUDED =
      Set.of(
          "org.jsr107.tck.CachingTest#dummyTest", // always fails, to show how to exclude tests
          "org.jsr107.tck.CacheTest#testAnnotations"); // needs no provider, and prints

  private static final Logger LOGGER = Logger.getLogger("org.jsr107.tck");

  private static final Map<String, String> PROPERTIES =
      Map.of(
          "org.jsr107.tck.support.server.address",
          "127.0.0.1",
          "javax.cache.Cache",
          MemdiCache.class.getName(),
          "javax.cache.Cache.Entry",
          CacheEntry.class.getName(),
          "javax.cache.CacheManager",
          MemdiCaches.class.getName(),
          MemdiCaches.CLASSES,
          "domain.*");

  private static MemdiTestKit cluster;

  @BeforeAll
  static void start() {
    LOGGER.setLevel(Level.SEVERE);
    int port = Ports.free();
    cluster =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                "memdi.node.resp { enabled = on, port = %d }".formatted(port)));
    cluster.node(0).serveResp();
    PROPERTIES.forEach(System::setProperty);
    System.setProperty(MemdiCachingProvider.URI_PROPERTY, "memdi://127.0.0.1:" + port);
  }

  @AfterAll
  static void stop() {
    Caching.getCachingProvider().close();
    PROPERTIES.keySet().forEach(System::clearProperty);
    System.clearProperty(MemdiCachingProvider.URI_PROPERTY);
    cluster.close();
  }

  /** All but those of annotations, which are the business of frameworks. */
  static List<Class<?>> specification() throws IOException, URISyntaxException {
    Path jar = Path.of(CacheTest.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (JarFile file = new JarFile(jar.toFile());
        Stream<String> names = file.stream().map(entry -> entry.getName())) {
      return names
          .filter(name -> name.matches("org/jsr107/tck/.*Test\\.class"))
          .filter(name -> !name.contains("/annotation/"))
          .sorted()
          .<Class<?>>map(JCacheTckTest::load)
          .filter(type -> !Modifier.isAbstract(type.getModifiers()))
          .toList();
    }
  }

  private static Class<?> load(String file) {
    try {
      return Class.forName(file.replace(".class", "").replace('/', '.'));
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  @ParameterizedTest
  @MethodSource("specification")
  void providerDoesWhatTheSpecificationSays(Class<?> tests) {
    Result result = new JUnitCore().run(Request.aClass(tests).filterWith(new Included()));

    assertThat(result.getRunCount()).isPositive();
    assertThat(result.getFailures()).isEmpty();
  }

  private static final class Included extends Filter {
    @Override
    public boolean shouldRun(Description test) {
      return !test.isTest() || !EXCLUDED.contains(test.getClassName() + "#" + test.getMethodName());
    }

    @Override
    public String describe() {
      return "what holds for memdi";
    }
  }
}
