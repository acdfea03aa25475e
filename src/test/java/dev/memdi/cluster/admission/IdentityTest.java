package dev.memdi.cluster.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import org.junit.jupiter.api.Test;

class IdentityTest {
  @Test
  void processHasEndedOnlyIfALaterOneHadItsDirectoryAndAddress() {
    Identity own = knowing("d", 5, 1, "b:1");

    assertThat(own.endedAccordingTo(knowing("d", 6, 2, "b:1"))).containsExactly(new NodeId("b", 1));
    assertThat(own.endedAccordingTo(knowing("d", 6, 1, "b:1"))).isEmpty();
    assertThat(own.endedAccordingTo(knowing("d", 5, 2, "b:1"))).isEmpty();
    assertThat(own.endedAccordingTo(knowing("d", 6, 2, "copy:1"))).isEmpty();
    assertThat(own.endedAccordingTo(knowing("other", 6, 2, "b:1"))).isEmpty();
  }

  private static Identity knowing(String directory, long count, long process, String address) {
    return Identity.NONE.knowing(
        new Identity.Known("b", directory, new Identity.Version(count, process), address));
  }
}
