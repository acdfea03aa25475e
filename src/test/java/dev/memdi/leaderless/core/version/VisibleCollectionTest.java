package dev.memdi.leaderless.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.CollectionType;
import java.util.List;
import org.junit.jupiter.api.Test;

class VisibleCollectionTest {
  private static long revision(long stamp, long timedAt) {
    Header header = new Header(CollectionType.SET, timedAt);
    Version version = new Version(new Dot(1, stamp), stamp, Version.NO_DEADLINE, header);
    return VisibleCollection.revision(List.of(version), version);
  }

  /** Its node may be behind the one that has set the TTL. */
  @Test
  void eachChangeHasARevisionOfItsOwn() {
    assertThat(revision(11, 20)).isNotEqualTo(revision(10, 20)).isNotEqualTo(revision(11, 21));
  }
}
