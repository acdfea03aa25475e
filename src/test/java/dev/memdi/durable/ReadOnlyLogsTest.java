package dev.memdi.durable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.durable.disk.ReadOnlyDisk;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.SnapshotName;
import dev.memdi.durable.journal.Chunked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the files that a log has left. Its changes are texts, and its state is all of them. */
class ReadOnlyLogsTest {
  private static final String NAME = "memdi/n1/default/0";
  private static final String RESET = "[reset]";
  private static final DurableLog.Plugins PLUGINS =
      new DurableLog.Plugins("memdi-journal", "memdi-snapshot-store");

  private static final class Texts extends SerializerWithStringManifest
      implements DurableLog.Fold<String, String> {
    @Override
    public String empty() {
      return "";
    }

    @Override
    public String apply(String state, String change) {
      return resetsState(change) ? "" : state + change;
    }

    @Override
    public boolean resetsState(String change) {
      return change.equals(RESET);
    }

    @Override
    public String head(Object head) {
      return (String) head;
    }

    @Override
    public int identifier() {
      return 0;
    }

    @Override
    public String manifest(Object text) {
      return "";
    }

    @Override
    public byte[] toBinary(Object text) {
      return ((String) text).getBytes(UTF_8);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return new String(bytes, UTF_8);
    }
  }

  private record OneChunk() implements Chunked.Chunks {
    @Override
    public int count() {
      return 1;
    }

    @Override
    public Bytes chunk(int number) {
      return Bytes.utf8("keys");
    }

    @Override
    public void release() {}
  }

  private static final Texts TEXTS = new Texts();

  @TempDir private Path directory;
  private ActorTestKit kit;
  private TestProbe<Object> probe;

  @BeforeEach
  void writeASnapshotAndTwoEvents() {
    Map<String, String> settings =
        Map.of(
            "pekko.loglevel", "OFF",
            "pekko.actor.testkit.typed.single-expect-default", "30s",
            "memdi-journal.directory", directory.toString(),
            "memdi-journal.segment-bytes", "64KiB",
            "memdi-journal.compression", "off",
            "memdi-snapshot-store.keep-free", "0",
            "memdi-snapshot-store.directory", directory.toString());
    kit = ActorTestKit.create(ConfigFactory.parseMap(settings));
    probe = kit.createTestProbe();
    ActorRef<DurableLog.Command<String>> log = start();
    Chunked snapshot = new Chunked("[snapshot]", new OneChunk());
    log.tell(
        new DurableLog.SaveSnapshot<>(List.of("[early]"), snapshot, 0, probe.getRef().narrow()));
    probe.expectMessage(new DurableLog.Done(0));
    probe.expectMessage(new DurableLog.SnapshotSaved(0));
    appendAndStop(log, "[one]", "[two]");
  }

  @AfterEach
  void stopNode() {
    kit.shutdownTestKit();
  }

  /** The new log continues in the segment to which the quarantine has a link. */
  @Test
  void quarantinedLogIsReadBesideTheLogThatReplacedIt() throws IOException {
    assertThat(quarantine()).isEmpty();
    appendAndStop(start(), RESET, "[new]");
    kit.spawn(DamagedLog.markReplaced(NAME, PLUGINS, probe.getRef().narrow()));
    assertThat(probe.expectMessageClass(DamagedLog.Replaced.class).failure()).isEmpty();
    stopNode();

    assertThat(copies()).containsExactly("[new]", "damaged [new]", "damaged [snapshot][one][two]");
  }

  @Test
  void logThatIsBeingDiscardedIsReadOnlyFromItsQuarantine() throws IOException {
    assertThat(quarantine()).isEmpty();
    stopNode();

    assertThat(copies()).containsExactly("damaged [snapshot]", "damaged [snapshot][one][two]");
  }

  @Test
  void logStaysWholeIfItCannotBeQuarantined() throws IOException {
    Files.createFile(directory.resolve("damaged-" + SnapshotName.ownerOf(NAME)));

    assertThat(quarantine()).isPresent();
    stopNode();

    assertThat(copies()).containsExactly("[snapshot][one][two]");
  }

  @Test
  void logWithADamagedOrMissingFileIsNeverTakenForComplete() throws IOException {
    stopNode();
    String segment = SegmentName.plain(1);
    String snapshot =
        ReadOnlyDisk.open(directory).list().stream()
            .filter(JournalDirectory::isOfSnapshots)
            .findAny()
            .orElseThrow();
    assertThat(copies()).containsExactly("[snapshot][one][two]");

    assertThat(copiesWithDamage(segment, "[two]")).containsExactly("damaged [snapshot][one]");
    assertThat(copiesWithDamage(snapshot, "[snapshot]"))
        .singleElement()
        .asString()
        .startsWith("damaged");

    Files.delete(directory.resolve(segment));
    assertThat(copies()).containsExactly("damaged [snapshot]");
  }

  private ActorRef<DurableLog.Command<String>> start() {
    ActorRef<Object> owner = probe.getRef();
    ActorRef<DurableLog.Command<String>> log =
        kit.spawn(DurableLog.create(NAME, PLUGINS, TEXTS, owner.narrow(), owner.narrow()));
    probe.expectMessageClass(DurableLog.Recovered.class);
    return log;
  }

  private void appendAndStop(ActorRef<DurableLog.Command<String>> log, String... texts) {
    for (String text : texts) {
      log.tell(new DurableLog.Append<>(List.of(text), 1, probe.getRef().narrow()));
      probe.expectMessage(new DurableLog.Done(1));
    }
    kit.stop(log);
  }

  private Optional<Throwable> quarantine() {
    kit.spawn(DurableLog.quarantine(NAME, PLUGINS, probe.getRef().narrow()));
    return probe.expectMessageClass(DurableLog.Discarded.class).failure();
  }

  private List<String> copiesWithDamage(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    String intact = Files.readString(file, ISO_8859_1);
    Files.writeString(file, intact.replace(text, "?".repeat(text.length())), ISO_8859_1);
    List<String> copies = copies();
    Files.writeString(file, intact, ISO_8859_1);
    return copies;
  }

  private List<String> copies() throws IOException {
    Disk disk = ReadOnlyDisk.open(directory);
    try (ReadOnlyLogs logs =
        new ReadOnlyLogs(disk, disk, (_, name) -> ReadOnlyDisk.open(directory.resolve(name)))) {
      return logs.copiesOf(NAME).stream()
          .map(copy -> copy.read(new ReadOnlyLogs.Format<>(String.class, TEXTS, TEXTS)))
          .map(read -> read.damage().map(_ -> "damaged ").orElse("") + read.recovered().state())
          .toList();
    }
  }
}
