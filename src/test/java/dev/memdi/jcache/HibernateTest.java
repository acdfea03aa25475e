package dev.memdi.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.io.IOException;
import java.io.Reader;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.hibernate.KeyType;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers share Hibernate's second-level cache, with the files of docs/frameworks.md. */
@Tag("cluster")
@Tag("long")
@SharesClusters
class HibernateTest {
  private static final Path DOCUMENTED = Path.of("src/test/resources/dev/memdi/jcache/hibernate");

  enum Kind {
    TEA
  }

  @Entity(name = "Product")
  @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
  @NaturalIdCache
  static class Product {
    @Id Long id = 1000L;
    @NaturalId String code = "green";
    @Version int version;
    Kind kind = Kind.TEA;
    BigDecimal price = new BigDecimal("3.00");
    LocalDate since = LocalDate.of(2026, 1, 1);
    Timestamp checked = new Timestamp(0);

    @ElementCollection
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    Set<String> tags = new HashSet<>(Set.of("hot"));
  }

  @Embeddable
  record Route(String origin, String destination) implements Serializable {}

  @Entity(name = "Fare")
  @Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE)
  static class Fare {
    @EmbeddedId Route route = new Route("Rome", "Rome");
    int cents = 150;
  }

  @TempDir Path directory;

  @Test
  void serversShareEntitiesCollectionsAndQueries() throws IOException {
    try (URLClassLoader oneFiles = files("one");
        URLClassLoader otherFiles = files("other");
        SessionFactory one = server(oneFiles, "create-drop");
        SessionFactory other = server(otherFiles, "none")) {
      one.inTransaction(session -> {
        session.persist(new Product());
        session.persist(new Fare());
      });
      List<String> before = List.of("TEA 3.00 [hot]", "1000", "150", "[1000]");
      assertThat(read(one)).isEqualTo(before);

      assertThat(read(other)).isEqualTo(before);
      assertThat(other.getStatistics().getPrepareStatementCount()).as("SQL statements").isZero();

      one.inTransaction(session -> {
        Product product = session.find(Product.class, 1000L);
        product.price = new BigDecimal("9.00");
        product.tags.clear();
        session.find(Fare.class, new Route("Rome", "Rome")).cents = 200;
      });
      assertThat(read(other)).containsExactly("TEA 9.00 []", "1000", "200", "[]");

      one.inTransaction(session -> session.createMutationQuery("delete from Fare").executeUpdate());
      other.inSession(
          session -> assertThat(session.find(Fare.class, new Route("Rome", "Rome"))).isNull());
    }
  }

  private static List<String> read(SessionFactory server) {
    return server.fromTransaction(session -> {
      Product product = session.find(Product.class, 1000L);
      Route route = new Route("Rome", new StringBuilder("Rome").toString());
      List<Long> cheap =
          session
              .createSelectionQuery("select id from Product where price < :most", Long.class)
              .setParameter("most", new BigDecimal("5.00"))
              .setCacheable(true)
              .getResultList();
      return List.of(
          product.kind + " " + product.price + " " + product.tags,
          session.find(Product.class, "green", KeyType.NATURAL).id.toString(),
          String.valueOf(session.find(Fare.class, route).cents),
          cheap.toString());
    });
  }

  /** A class path with the documented settings. */
  private URLClassLoader files(String server) throws IOException {
    int port = SharedClusters.oneNode().node(0).serveResp().orElseThrow().getPort();
    Path resources = Files.createDirectory(directory.resolve(server));
    Files.writeString(
        resources.resolve("memdi.properties"),
        Files.readString(DOCUMENTED.resolve("memdi.properties"))
            .replaceFirst("//.*", "//127.0.0.1:" + port)
            .replace("com.example", getClass().getPackageName()));
    return new URLClassLoader(new URL[] {resources.toUri().toURL()}, getClass().getClassLoader());
  }

  private static SessionFactory server(ClassLoader files, String schema) throws IOException {
    Properties documented = new Properties();
    try (Reader text = Files.newBufferedReader(DOCUMENTED.resolve("hibernate.properties"))) {
      documented.load(text);
    }
    return new Configuration(new BootstrapServiceRegistryBuilder().applyClassLoader(files).build())
        .addProperties(documented)
        .setProperty("hibernate.cache.use_query_cache", true)
        .setProperty("hibernate.connection.url", "jdbc:h2:mem:shop")
        .setProperty("hibernate.hbm2ddl.auto", schema)
        .setProperty("hibernate.generate_statistics", true)
        .addAnnotatedClasses(Product.class, Fare.class)
        .buildSessionFactory();
  }
}
