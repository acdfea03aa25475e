package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.KeyspaceLayout;
import dev.memdi.cluster.admission.Identity;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.disk.Disk;
import dev.memdi.sim.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class IdentityOnDiskTest {
  private static final KeyspaceLayout LAYOUT = KeyspaceLayout.parse("default:1:sync").orElseThrow();
  private static final Identity.Version VERSION = new Identity.Version(7, -1);
  private static final Identity IDENTITY =
      new Identity(
          "c1",
          "d1",
          VERSION,
          "[::1]:1",
          false,
          11,
          List.of(new Identity.Known("b:2", "d2", VERSION, "b:2")));

  private final SimDisk simulated = new SimDisk(new SplittableRandom(1));

  @Test
  void directoryIsInheritedOnlyIfItWasInACluster() throws IOException {
    Disk disk = simulated.open();
    new DataDirectory(disk).claim("a", LAYOUT);
    assertThat(new IdentityOnDisk(disk).found()).isEqualTo(Identity.NONE);

    new DataDirectory(disk).note("a", LAYOUT);
    assertThat(new IdentityOnDisk(disk).found()).isEqualTo(Identity.INHERITED);
  }

  @Test
  void identitySurvivesAPowerFailureAndNoDamagedOneIsBelieved() throws IOException {
    new IdentityOnDisk(simulated.open()).write(IDENTITY);
    simulated.crash();
    Disk disk = simulated.open();
    assertThat(new IdentityOnDisk(disk).found()).isEqualTo(IDENTITY);

    for (long bit = 0; bit < simulated.size("identity") * 8; bit += 37) {
      simulated.flip("identity", bit);
      assertThat(new IdentityOnDisk(disk).found()).isEqualTo(Identity.INHERITED);
      simulated.flip("identity", bit);
    }
  }
}
