package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CursorsTest {
  private static final Bytes NAME = Bytes.utf8("name");

  private final Cursors cursors = new Cursors(1000, 1);

  @Test
  void scansThatGoOnEvictNoOtherCursor() {
    String waiting = cursors.afterKey(NAME);
    for (int page = 0; page < 100; page++) {
      resolve(cursors.afterKey(Bytes.utf8("k" + page)));
      cursors.afterElement(Bytes.utf8("abandoned"));
    }
    assertThat(resolve(waiting)).contains(NAME);
    assertThat(resolve(waiting)).as("repeated").contains(NAME);
  }

  @Test
  void longNamesTakeBoundedMemory() {
    String first = cursors.afterKey(NAME);
    String last = cursors.afterKey(Bytes.wrap(new byte[2000]));
    assertThatThrownBy(() -> resolve(first)).hasMessageContaining("start again with 0");
    assertThat(resolve(last)).isPresent();
  }

  private Optional<Bytes> resolve(String cursor) {
    return cursors.resolve(Bytes.utf8(cursor));
  }
}
