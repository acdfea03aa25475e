package dev.memdi.leaderless.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProposedWritesTest {
  /** Version vectors are long after many restarts, and a proposal has up to hundreds of writes. */
  @Test
  void versionVectorIsInAProposalOnce() {
    ProposedWrites writes = new ProposedWrites(7);
    DotSet vector = DotSet.ofRun(1, 1, 20).union(DotSet.ofRun(2, 1, 30));
    DotSet open = DotSet.of(new Dot(3, 4));
    Key value = Key.utf8("value");
    writes.add(
        value,
        List.of(),
        vector,
        dot -> Optional.of(new Version(dot, 1, Version.NO_DEADLINE, value.bytes())));
    writes.add(Key.utf8("gone"), List.of(), vector.union(open), _ -> Optional.empty());
    Put put = writes.take();
    assertThat(put.versionVector()).isEqualTo(vector.union(put.brings()));
    assertThat(put.items())
        .extracting(item -> item.state().open())
        .containsExactly(DotSet.NONE, open);
    assertThat(writes.take().items()).isEmpty();
  }
}
