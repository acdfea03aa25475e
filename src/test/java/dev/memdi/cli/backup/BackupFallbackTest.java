package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Refusal;
import dev.memdi.cli.admin.Ended;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.edge.http.InMemoryRouter;
import dev.memdi.recovery.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that can't lock its shards, as with a full disk, still gives a backup. */
@Tag("long")
class BackupFallbackTest extends HttpEdgeFixture {
  private Ended backUp(Path file, String... options) {
    router.set("c", "of shard 0");
    router.set("e", "of shard 2");
    var arguments = Stream.concat(Stream.of("--at", origin(), file.toString()), Stream.of(options));
    return Ended.run(new BackupCommand(Duration.ZERO), arguments.toArray(String[]::new));
  }

  @Test
  void shardsThatCannotCommitAreCopiedInTurnOnlyOnRequest(@TempDir Path directory)
      throws IOException {
    router.refusePause(new Refusal.Unavailable("shard 1 of the keyspace does not answer"));
    Path file = directory.resolve("backup");

    Ended refused = backUp(file);

    assertThat(refused.code()).isOne();
    assertThat(refused.err()).contains("no backup was made", "does not answer", "--accept-loss");
    assertThat(directory).isEmptyDirectory();

    Ended ended = backUp(file, "--accept-loss");

    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.err())
        .contains("in turn: shard 1 of the keyspace does not answer")
        .contains("warning: keyspace default is not from one point in time");
    assertThat(ended.out()).contains("2 keys");
    assertThat(BackupReader.read(file, (_, _, _) -> {}).shards()).hasSize(InMemoryRouter.SHARDS);
  }

  @Test
  void onePointInTimeHasNoWarning(@TempDir Path directory) {
    Ended ended = backUp(directory.resolve("backup"));

    assertThat(ended.out()).as(ended.err()).contains("2 keys");
    assertThat(ended.err()).doesNotContain("warning");
  }

  @Test
  void shardsThatCannotBeReadGiveNoBackup(@TempDir Path directory) {
    router.refuseCopies(new Refusal.Unavailable("nobody leads"));

    Ended ended = backUp(directory.resolve("backup"));

    assertThat(ended.code()).isEqualTo(1);
    assertThat(ended.err()).contains("no backup was made", "nobody leads");
    assertThat(directory).isEmptyDirectory();
  }
}
