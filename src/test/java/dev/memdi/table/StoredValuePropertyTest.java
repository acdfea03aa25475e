package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

/** A cell returns the values that were packed into it. */
class StoredValuePropertyTest {
  @Property(tries = 500)
  void givesBackWhatItWasMadeOf(
      @ForAll @Size(max = 40) byte[] key,
      @ForAll @Size(max = 300) byte[] value,
      @ForAll long revision,
      @ForAll long deadline,
      @ForAll boolean hasDeadline) {
    long due = hasDeadline ? deadline : StoredValue.NO_DEADLINE;

    StoredValue stored = StoredValue.of(Bytes.wrap(key), Bytes.wrap(value), revision, due);

    assertThat(stored.key()).isEqualTo(Bytes.wrap(key));
    assertThat(stored.value()).isEqualTo(Bytes.wrap(value));
    assertThat(stored.length()).isEqualTo(value.length);
    assertThat(stored.revision()).isEqualTo(revision);
    assertThat(stored.deadline()).isEqualTo(due);
    assertThat(stored.hasDeadline()).isEqualTo(due != StoredValue.NO_DEADLINE);
    assertThat(BPlusTree.weight(stored.cell()))
        .isEqualTo(BPlusTree.OVERHEAD + key.length + value.length);
    assertThat(StoredValue.at(Cell.keyOnly(stored.cell())).key()).isEqualTo(stored.key());
  }

  @Property(tries = 1000)
  void comparesItsKeyAsBytesDo(
      @ForAll @Size(max = 6) byte[] key,
      @ForAll @Size(max = 6) byte[] other,
      @ForAll boolean hasDeadline) {
    StoredValue stored = stored(key, hasDeadline);
    Bytes wrapped = Bytes.wrap(other);

    assertThat(Integer.signum(Cell.compare(stored.cell(), other)))
        .isEqualTo(Integer.signum(Bytes.wrap(key).compareTo(wrapped)));
    assertThat(stored.startsWith(wrapped)).isEqualTo(Bytes.wrap(key).startsWith(wrapped));
    int common = Cell.common(stored.cell(), stored(other, !hasDeadline).cell());
    assertThat(Bytes.wrap(key).startsWith(start(other, common))).isTrue();
    assertThat(common == key.length || common == other.length || key[common] != other[common])
        .isTrue();
    for (int from = 0; from <= Math.min(key.length, other.length); from++) {
      assertThat(Cell.head(stored.cell(), from)).isEqualTo(Cell.headOfKey(key, from));
    }
  }

  private static StoredValue stored(byte[] key, boolean hasDeadline) {
    return StoredValue.of(
        Bytes.wrap(key), Bytes.utf8("value"), 7, hasDeadline ? 9 : StoredValue.NO_DEADLINE);
  }

  private static Bytes start(byte[] bytes, int length) {
    return Bytes.wrap(Arrays.copyOf(bytes, length));
  }
}
