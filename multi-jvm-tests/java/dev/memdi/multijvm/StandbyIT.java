package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cli.admin.KeyspaceCommand;
import dev.memdi.cli.admin.Site;
import dev.memdi.cli.standby.StandbyCommand;
import dev.memdi.command.KeyspaceState;
import dev.memdi.command.RandomState;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standby equals its source after random writes of every type, whatever is killed meanwhile. */
@Tag("cluster")
@Tag("long")
@Timeout(900)
class StandbyIT {
  @TempDir Path directory;

  private Site site(String name, int shards) {
    String settings = "memdi.cluster { durability = sync, shards = %d }\nmemdi.node.data = \"%s\"";
    return new Site(3, node -> settings.formatted(shards, directory.resolve(name + node)));
  }

  private Process follow(Site far) throws IOException {
    var arguments = List.of("standby", directory.resolve("archive").toString(), "--at", far.urls());
    var log = ProcessBuilder.Redirect.appendTo(directory.resolve("standby.log").toFile());
    return MemdiProcess.of(List.of(), arguments)
        .redirectOutput(log)
        .redirectErrorStream(true)
        .start();
  }

  /** Returns when the standby has begun to write this round, or has written it. */
  private static void write(Site near, Site far, int round) throws IOException {
    near.call("SET round " + round);
    try (RawRespClient client = near.client()) {
      var _ = RandomState.write(client, TestProfile.firstSeed() + round, 40, 1000);
    }
    Await.value(
        "round " + round, () -> far.call("GET round"), it -> it.endsWith(Integer.toString(round)));
  }

  @Test
  void equalsItsSourceAfterKillsAndReshardings() throws Exception {
    Path archive = directory.resolve("archive");
    try (Site near = site("near", 2);
        Site far = site("far", 3);
        var _ = near.archive(archive, "1s")) {
      Process standby = follow(far);
      try {
        write(near, far, 1);
        standby.destroyForcibly().waitFor();
        standby = follow(far);
        far.nodes.cluster().kill(1);
        write(near, far, 2);
        near.nodes.cluster().kill(2);
        write(near, far, 3);
        far.nodes.cluster().restart(1);
        near.nodes.cluster().restart(2);
        near.succeed(new KeyspaceCommand(), "reshard", "default", "--shards=3", "--wait");
        near.call("SELECT 3", "FLUSHDB");
        write(near, far, 4);
        far.succeed(new KeyspaceCommand(), "reshard", "default", "--shards=2", "--wait");
        write(near, far, 5);
        standby.destroyForcibly().waitFor();
        standby = follow(far);
        write(near, far, 6);
        KeyspaceState source = near.state();
        near.succeed(new KeyspaceCommand(), "freeze", "default");

        far.succeed(new StandbyCommand(), archive, "--promote");

        source.assertSameAs(far.state(), Files.readString(directory.resolve("standby.log")));
        assertThat(standby.waitFor()).isZero();
      } finally {
        standby.destroyForcibly();
      }
    }
  }
}
