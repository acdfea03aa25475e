package dev.memdi.store.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import org.junit.jupiter.api.Test;

class IndexUpdateTest {
  @Test
  void tooManyChangedKeysBecomeAChangeOfAll() {
    IndexUpdate update = new IndexUpdate(SearchRules.SOUND);
    for (int i = 0; i < 30_000; i++) {
      update.mark(Key.utf8("key " + i));
    }

    assertThat(update.dirtyKeys()).isZero();
    assertThat(update.takeAllDirty()).isTrue();
  }
}
