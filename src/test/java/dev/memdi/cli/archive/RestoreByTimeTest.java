package dev.memdi.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.terminal.TimeText;
import dev.memdi.recovery.archive.ObjectNames;
import dev.memdi.recovery.archive.ScriptedKeyspace;
import dev.memdi.recovery.archive.store.DirectoryStore;
import dev.memdi.recovery.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive of five points. The key n counts them, and the first and the third have a base. */
class RestoreByTimeTest {
  @TempDir Path directory;
  private Path target;
  private ScriptedKeyspace keyspace;
  private final List<Long> times = new ArrayList<>();

  @BeforeEach
  void archive() throws IOException {
    target = directory.resolve("archive");
    keyspace = new ScriptedKeyspace(new DirectoryStore(target), "default");
    for (int point = 1; point <= 5; point++) {
      keyspace.set("n", "" + point);
      times.add(point == 1 || point == 3 ? keyspace.base() : keyspace.point());
    }
  }

  private static String text(long millis) {
    return TimeText.format(millis, ZoneId.systemDefault());
  }

  private Ended restore(String time, String... more) throws IOException {
    Path file = directory.resolve("point.backup");
    Files.deleteIfExists(file);
    var arguments = Stream.of(target.toString(), "--time", time, "--to-file", file.toString());
    return Ended.run(
        new RestoreCommand(), Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
  }

  private List<String> keys(Ended restored) throws IOException {
    assertThat(restored.code()).as(restored.err()).isZero();
    List<String> keys = new ArrayList<>();
    BackupReader.read(
        directory.resolve("point.backup"),
        (name, _, page) ->
            page.entries()
                .forEach(it ->
                    keys.add(name + " " + it.key().bytes().utf8() + "=" + it.value().utf8())));
    return keys;
  }

  private Ended archive(String option) {
    return Ended.run(new ArchiveCommand(), option, target.toString());
  }

  private Path segment(int number) {
    return target.resolve("default/log/%012d".formatted(number));
  }

  private Path firstPartOf(int segment) {
    return target.resolve("default/base/%012d-0000000000000abc-000000".formatted(segment));
  }

  private static void damage(Path object, int fromEnd) throws IOException {
    byte[] bytes = Files.readAllBytes(object);
    bytes[bytes.length - fromEnd] ^= 1;
    Files.write(object, bytes);
  }

  @Test
  void takesTheStateBeforeTheTimeAndPrintsIt() throws IOException {
    Ended restored = restore(Instant.ofEpochMilli(times.get(3) - 1).toString());
    assertThat(keys(restored)).containsExactly("default n=3");
    assertThat(restored.err()).contains("default: all writes before " + text(times.get(3) - 1));
    assertThat(restore(text(times.get(2))).err()).contains("the point of " + text(times.get(2)));
    assertThat(keys(restore("latest"))).containsExactly("default n=5");
    assertThat(archive("--list").out())
        .contains(
            "default: 5 points, from %s to %s"
                .formatted(text(times.getFirst()), text(times.getLast())));
    assertThat(archive("--verify").out()).contains("5 points", "nothing is wrong");
  }

  @Test
  void refusesTimesThatItCannotMean() throws IOException {
    assertThat(restore(text(times.getFirst() - 1)).err())
        .contains("keyspace default has no point before", "--list");
    assertThat(restore("2999-01-01").err()).contains("is in the future");
    assertThat(restore("01/05/2023 14:03").err()).contains("neither a date such as 2027-01-05");
    assertThat(directory.resolve("point.backup")).doesNotExist();
  }

  @Test
  void aMissingSegmentIsNamedWithTheLastPointBeforeIt() throws IOException {
    Files.delete(segment(4));
    Ended failed = restore("latest");
    assertThat(failed.code()).isOne();
    assertThat(failed.err())
        .contains(segment(4) + " is missing", "--time '%s'".formatted(text(times.get(2))));
    assertThat(keys(restore(text(times.get(2))))).containsExactly("default n=3");
    Ended listed = archive("--list");
    assertThat(listed.code()).isOne();
    assertThat(listed.out()).contains("3 points");
  }

  @Test
  void damagedEntriesCostOnlyThePointsUpToTheNextBase() throws IOException {
    damage(segment(2), 20);
    assertThat(restore(text(times.get(1))).err()).contains(segment(2) + " is damaged");
    assertThat(keys(restore("latest"))).containsExactly("default n=5");
    Ended verified = archive("--verify");
    assertThat(verified.code()).isOne();
    assertThat(verified.err()).contains(segment(2) + " is damaged");
    assertThat(verified.out())
        .contains("1 point, of " + text(times.getFirst()), "3 points, from " + text(times.get(2)));
  }

  @Test
  void pointsWhoseBaseIsGoneAreNotPassedOverInSilence() throws IOException {
    keyspace.loseLog();
    long after = keyspace.base();
    try (Stream<Path> parts = Files.list(target.resolve("default/base"))) {
      Files.delete(parts.max(Path::compareTo).orElseThrow());
    }
    assertThat(restore(text(after)).err())
        .contains(
            firstPartOf(6) + " was never completed", "--time '%s'".formatted(text(times.get(4))));
    Ended latest = restore("latest");
    assertThat(keys(latest)).containsExactly("default n=5");
    assertThat(latest.err()).contains("has points up to " + text(after));
    assertThat(archive("--list").out()).contains("can't be restored");
  }

  @Test
  void aDamagedBaseIsReplacedByAnEarlierOne() throws IOException {
    damage(firstPartOf(3), 20);
    Ended restored = restore("latest");
    assertThat(keys(restored)).containsExactly("default n=5");
    assertThat(restored.err()).contains(firstPartOf(3) + " is damaged", "earlier base");
    Files.delete(firstPartOf(1));
    assertThat(restore("latest").code()).isOne();
    assertThat(archive("--verify").err())
        .contains(firstPartOf(1) + " is missing", firstPartOf(3) + " is damaged");
  }

  @Test
  void objectsThatAreCutShortMovedOrNewerAreRefused() throws IOException {
    byte[] whole = Files.readAllBytes(segment(5));
    Files.write(segment(5), Arrays.copyOf(whole, whole.length - 9));
    assertThat(restore("latest").err()).contains(segment(5) + " is damaged: cut short");
    Files.copy(segment(4), segment(5), StandardCopyOption.REPLACE_EXISTING);
    assertThat(restore("latest").err()).contains("it has the content of default/log/000000000004");
    whole["memdi-archive".length() + 1] = 2;
    Files.write(segment(5), whole);
    assertThat(restore("latest").err()).contains("has format version 2", "use a newer one");
  }

  @Test
  void aReplayThatDiffersFromTheClusterIsFoundAndAnotherReleaseWarns() throws IOException {
    keyspace.diverge("n");
    keyspace.release = "9.9";
    keyspace.base();
    assertThat(archive("--verify").err()).contains("lead to other keys in shard 0");
    assertThat(restore("latest").err()).contains("release 9.9 wrote this archive");
  }

  @Test
  void keyspacesThatDidNotExistAtThatTimeAreLeftOut() throws IOException {
    var jobs = new ScriptedKeyspace(new DirectoryStore(target), "jobs");
    jobs.now = times.get(1);
    jobs.set("j", "1");
    jobs.base();
    new DirectoryStore(target).create(ObjectNames.drop("jobs", times.get(3)), Bytes.EMPTY);
    assertThat(keys(restore(text(times.get(0))))).containsExactly("default n=1");
    assertThat(keys(restore(text(times.get(2))))).containsExactly("default n=3", "jobs j=1");
    assertThat(keys(restore("latest"))).containsExactly("default n=5");
    assertThat(keys(restore("latest", "--keyspace", "jobs"))).containsExactly("jobs j=1");
  }
}
