package dev.memdi.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.CannotStartException;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.Settings;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStore;
import dev.memdi.node.startup.ConfigurationCheck;
import dev.memdi.node.storage.EngineNotes;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of storage engines, and what a start and {@code --check} refuse. */
class EngineChecksTest {
  private static final String NESTED = EngineChecksTest.class.getName() + "$";
  private static final AtomicBoolean INITIALISED = new AtomicBoolean();

  @TempDir private Path data;

  public static final class NoEngine {
    static {
      INITIALISED.set(true);
    }

    public NoEngine(EngineOptions options) {}
  }

  public static class WithoutConstructor implements Engine {
    @Override
    public EngineStore open(String name) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<String> names() {
      return List.of();
    }

    @Override
    public void delete(String name) {}

    @Override
    public void close() {}
  }

  public static final class WithoutLibrary extends WithoutConstructor {
    public WithoutLibrary(EngineOptions options) {
      throw new UnsatisfiedLinkError("no library for this machine");
    }
  }

  private String onDisk(String more) {
    return "memdi { node { name = n1, data = \"%s\" }, cluster.durability = sync\n %s }"
        .formatted(data, more);
  }

  private Settings settings(String more) {
    return Settings.from(ConfigFactory.parseString(onDisk(more)));
  }

  private void note(Map<String, String> engines) throws IOException {
    try (FileDisk disk = FileDisk.open(data)) {
      new DataDirectory(disk).noteEngines("n1", all -> all.putAll(engines));
    }
  }

  @Test
  void theDefaultAppliesOnlyToKeyspacesOnDisk() {
    Settings settings =
        settings(
            """
            cluster.engine = rocksdb
            keyspaces = [
              { name = default }, { name = cache, durability = memory }
              { name = hot, engine = memory }, { name = own, engine = com.example.MyEngine }
              { name = presence, mode = leaderless, durability = memory }
              { name = carts, mode = leaderless, durability = async } ]
            """);
    assertThat(settings.engines().ofKeyspaces())
        .isEqualTo(Map.of("default", "rocksdb", "own", "com.example.MyEngine", "carts", "rocksdb"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cluster.engine = rocks                                               | must be memory, rocksdb, or the full name
          cluster.engine = "a.b/../c"                                          | must be memory, rocksdb, or the full name
          cluster { engine = rocksdb, durability = memory }                    | needs a keyspace on disk
          keyspaces = [{name = default, durability = memory, engine = rocksdb}] | needs durability = sync or async
          cluster.engine = rocksdb, node.data = ""                             | must be the directory
          cluster.engine = rocksdb, node { data = "", journal = j, snapshot-store = s } | also with another journal
          engine.memory = 1MiB                                                 | must be at least 8MiB
          """)
  void aSettingThatCannotWorkIsReportedOnce(String setting, String problem) {
    assertThatThrownBy(() -> settings(setting))
        .isInstanceOfSatisfying(
            InvalidConfigException.class,
            e -> assertThat(e.problems()).singleElement().asString().contains(problem));
  }

  @ParameterizedTest
  @CsvSource({
    "Missing, add its jar to the class path",
    "NoEngine, must implement dev.memdi.engine.Engine",
    "WithoutConstructor, a public constructor that takes EngineOptions",
    "WithoutLibrary, UnsatisfiedLinkError"
  })
  void theCheckReportsAClassThatCannotBeUsed(String name, String problem) {
    String config =
        onDisk(
            "node.http.port = 0, cluster { port = 0, engine = \"%s\" }".formatted(NESTED + name));
    assertThatThrownBy(() ->
            ConfigurationCheck.run(
                ConfigFactory.parseString(config).withFallback(ConfigFactory.load()), Map.of()))
        .isInstanceOfSatisfying(
            CannotStartException.class,
            e -> assertThat(e.problems()).singleElement().asString().contains(name, problem));
    assertThat(INITIALISED).as("code of a class that is no engine has run").isFalse();
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void anApplicationWithoutRocksDbLearnsWhatToAdd() {
    ClassLoader without =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          public URL getResource(String name) {
            return name.startsWith("org/rocksdb/") ? null : super.getResource(name);
          }
        };
    assertThatThrownBy(() -> new EngineLoader(without).find("rocksdb"))
        .hasMessageContaining("add org.rocksdb:rocksdbjni");
  }

  @Test
  void aNodeWithoutDataLoadsNoEngine() {
    String engine = "cluster { engine = a.Missing, seeds = [\"other:1\"] }\n";
    assertThat(EngineNotes.needed(settings(engine))).containsExactly("a.Missing");
    assertThat(EngineNotes.needed(settings(engine + "node.holds-data = off"))).isEmpty();
  }

  @Test
  void aNodeInMemoryStartsBesideAnUnreadableDirectory() throws IOException {
    Files.createDirectory(data.resolve("memdi.properties"));
    assertThatThrownBy(() -> EngineNotes.needed(settings("")))
        .isInstanceOf(InvalidConfigException.class);
    assertThat(EngineNotes.needed(settings("cluster.durability = memory"))).isEmpty();
  }

  @Test
  void dataInAnEngineNeedsThatEngineAndItsJournal() throws IOException {
    note(Map.of("shard-default", "rocksdb", "plugins", "memdi-journal and memdi-snapshot-store"));
    assertThatThrownBy(() -> NodeEngines.check(settings("cluster.engine = rocksdb")))
        .hasMessageContaining("engine-rocksdb is missing");
    Files.createDirectory(data.resolve("engine-rocksdb"));

    assertThat(EngineNotes.needed(settings("cluster.engine = rocksdb"))).containsExactly("rocksdb");
    for (String other : List.of("memory", "a.Other")) {
      assertThatThrownBy(() -> NodeEngines.check(settings("cluster.engine = " + other)))
          .hasMessageContaining("Set engine = rocksdb again");
    }
    assertThatThrownBy(
            () -> NodeEngines.check(settings("cluster.engine = rocksdb, node.journal = other")))
        .hasMessageContaining("Use these plugins again");
  }

  @Test
  void aCreatedKeyspaceNeedsTheEngineThatHasItsData() throws IOException {
    Keyspace keyspace =
        settings("").cluster().keyspaces().inOrder().getFirst().from(Keyspaces.FIRST_CREATED);
    var voter = new CreatedKeyspace.InitialVoter(new NodeId("n1", 1), "host:1");
    var created = new CreatedKeyspace(keyspace, List.of(voter)).withEngine("a.Listed");
    try (FileDisk disk = FileDisk.open(data)) {
      var list = new CreatedKeyspaces("origin", created.end(), List.of(created));
      new DataDirectory(disk).noteCreated("n1", list.toString(), false);
    }
    assertThat(EngineNotes.needed(settings(""))).containsExactly("a.Listed");

    note(Map.of(EngineNotes.id(created), "a.Used"));
    Files.createDirectory(data.resolve("engine-a.Used"));
    assertThat(EngineNotes.needed(settings(""))).containsExactly("a.Used");
  }

  @Test
  void namesOfStoresDifferOnADiskThatIgnoresCase() {
    String longest = "X".repeat(64);
    ClusterSettings cluster =
        settings(
                "keyspaces = [{name=default}, {name=ab}, {name=Ab}, {name=aB}, {name=_}, {name=%s}]"
                    .formatted(longest))
            .cluster();
    assertThat(
            Stream.of("ab", "Ab", "aB", "_", longest)
                .flatMap(name ->
                    Stream.of(EngineNotes.id(cluster, name), EngineNotes.leaderlessId(name))))
        .doesNotHaveDuplicates()
        .allMatch(id -> id.matches("[a-z][a-z0-9_-]{0,99}"));
  }
}
