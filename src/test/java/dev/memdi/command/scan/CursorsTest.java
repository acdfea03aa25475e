package dev.memdi.command.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CursorsTest {
  private static final Bytes NAME = Bytes.utf8("name");

  private final Cursors cursors = new Cursors(1000);

  @Test
  void scansThatContinueEvictNoOtherCursor() {
    String waiting = cursors.afterKey(NAME, 1);
    for (int page = 0; page < 100; page++) {
      resolve(cursors.afterKey(Bytes.utf8("k" + page), 100 + page));
      cursors.afterElement(Bytes.utf8("abandoned"), 200 + page);
    }
    assertThat(resolve(waiting)).contains(NAME);
    assertThat(resolve(waiting)).as("repeated").contains(NAME);
  }

  @Test
  void longNamesTakeBoundedMemory() {
    String first = cursors.afterKey(NAME, 1);
    String last = cursors.afterKey(Bytes.wrap(new byte[2000]), 2);
    assertThatThrownBy(() -> resolve(first)).hasMessageContaining("start again with 0");
    assertThat(resolve(last)).isPresent();
  }

  @Test
  void sameSeedGivesTheSameCursorOnlyForTheSameName() {
    String first = cursors.afterKey(NAME, 1);
    String other = cursors.afterKey(Bytes.utf8("other"), 1);
    assertThat(resolve(first)).contains(NAME);
    assertThat(resolve(other)).contains(Bytes.utf8("other"));
    assertThat(cursors.afterKey(NAME, 1)).isEqualTo(first);
    assertThat(cursors.afterKey(Bytes.utf8("other"), 1)).isEqualTo(other);
  }

  private Optional<Bytes> resolve(String cursor) {
    return cursors.resolve(Bytes.utf8(cursor));
  }
}
