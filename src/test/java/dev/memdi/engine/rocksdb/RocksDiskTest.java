package dev.memdi.engine.rocksdb;

import static dev.memdi.engine.rocksdb.RocksEngineTest.count;
import static dev.memdi.engine.rocksdb.RocksEngineTest.deletions;
import static dev.memdi.engine.rocksdb.RocksEngineTest.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStore;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocksDB on a small file system. To mount one takes root. */
@Tag("long")
class RocksDiskTest {
  @TempDir private Path disk;
  @TempDir private Path elsewhere;
  private boolean mounted;

  @AfterEach
  void unmount() throws Exception {
    if (mounted) {
      assertThat(new ProcessBuilder("umount", disk.toString()).start().waitFor()).isZero();
    }
  }

  @Test
  void aFullDiskIsNoDamageAndTheStoreOpensAgain() throws Exception {
    new RocksEngine(new EngineOptions(elsewhere, 1 << 20)).close(); // takes the library
    mount("size=8m");
    try (Engine engine = new RocksEngine(new EngineOptions(disk, 64 << 20))) {
      EngineStore store = engine.open("a");
      store.write(rows(0, 2000, 1000));
      store.sync();
      fill();

      store.write(rows(2000, 3000, 1000));
      assertNoSpace(store::sync);
      assertNoSpace(store::sync);
      assertThat(count(store)).isEqualTo(3000);
      store.close();
      fill();
      assertNoSpace(() -> engine.open("b"));
      assertNoSpace(() -> engine.open("a"));

      Files.delete(disk.resolve("filler"));
      assertThat(count(engine.open("b"))).isZero();
      EngineStore again = engine.open("a");
      assertThat(count(again)).isEqualTo(2000);
      again.write(deletions(0, 1900));
      again.sync();
      Await.value("the free space", disk.toFile()::getUsableSpace, free -> free > 7 << 20);
    }
  }

  @Test
  void onNoexecItSaysWhatToDoAndThatWorks() throws Exception {
    mount("size=32m,noexec");

    assertThat(startInAnotherJvm(Map.of()))
        .contains("can't load RocksDB's native library", "noexec", "ROCKSDB_SHAREDLIB_DIR");
    assertThat(startInAnotherJvm(Map.of("ROCKSDB_SHAREDLIB_DIR", elsewhere.toString())))
        .isEqualTo("started");
  }

  @Test
  void theLibraryIsRepairedAndThenNeedsNoSpace() throws Exception {
    mount("size=32m");
    assertThat(startInAnotherJvm(Map.of())).isEqualTo("started");
    Path library = disk.resolve(".native").toFile().listFiles()[0].toPath();
    Files.write(library, new byte[(int) Files.size(library)]);
    assertThat(startInAnotherJvm(Map.of())).isEqualTo("started");
    var written = Files.getLastModifiedTime(library);
    fill();

    assertThat(startInAnotherJvm(Map.of())).isEqualTo("started");
    assertThat(Files.getLastModifiedTime(library)).isEqualTo(written);
  }

  static final class Start {
    static void main(String[] args) {
      new RocksEngine(new EngineOptions(Path.of(args[0]), 1 << 20)).close();
      System.out.print("started");
    }
  }

  private String startInAnotherJvm(Map<String, String> environment) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command =
        new ProcessBuilder(
            java, "--enable-native-access=ALL-UNNAMED", Start.class.getName(), disk.toString());
    command.environment().clear();
    command.environment().putAll(environment);
    command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return output;
  }

  private void mount(String options) throws Exception {
    var command =
        new ProcessBuilder("mount", "-t", "tmpfs", "-o", options, "memdi-test", disk.toString());
    mounted = command.start().waitFor() == 0;
    assumeTrue(mounted, "a small disk can't be mounted here, which takes root");
  }

  private void fill() {
    assertThatThrownBy(() -> Files.write(disk.resolve("filler"), new byte[32 << 20]))
        .isInstanceOf(IOException.class);
    assertThat(disk.toFile().getUsableSpace()).isZero();
  }

  private static void assertNoSpace(ThrowingCallable call) {
    assertThatThrownBy(call).matches(e -> e instanceof EngineException found && !found.isDamage());
  }
}
