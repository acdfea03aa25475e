package dev.memdi.leaderless.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TableKeysTest {
  private final SplittableRandom random = new SplittableRandom(1);

  /** Few different bytes, so that keys share prefixes. */
  private Bytes bytes() {
    byte[] bytes = new byte[random.nextInt(100) == 0 ? 300 : random.nextInt(5)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt(-2, 2);
    }
    return Bytes.wrap(bytes);
  }

  @Test
  void rowsHaveTheOrderOfTheirKeysAndBelongToThem() {
    for (int i = 0; i < 20_000; i++) {
      Key one = new Key(bytes());
      Key other = new Key(bytes());
      Key row = TableKeys.of(one);
      assertThat(Integer.signum(row.compareTo(TableKeys.of(other))))
          .isEqualTo(Integer.signum(one.compareTo(other)));
      assertThat(row.bytes().startsWith(TableKeys.of(other.bytes())))
          .isEqualTo(one.bytes().startsWith(other.bytes()));
      assertThat(TableKeys.owner(row)).isEqualTo(one);
      assertThat(TableKeys.isElement(row)).isFalse();
      assertThat(TableKeys.length(row)).isEqualTo(row.bytes().length());
      Key element = TableKeys.element(one, CollectionType.SET, other.bytes());
      assertThat(TableKeys.isElement(element)).isTrue();
      assertThat(element).isGreaterThan(row);
      assertThat(TableKeys.owner(element)).isEqualTo(one);
      assertThat(TableKeys.length(element)).isEqualTo(other.bytes().length());
      assertThat(element.bytes().startsWith(TableKeys.elements(other)))
          .isEqualTo(one.equals(other));
    }
  }

  @Test
  void elementsAreBetweenTheirCollectionAndItsDeletion() {
    for (String name : List.of("", "k", "k".repeat(300))) {
      Key key = Key.utf8(name);
      Key element = TableKeys.element(key, CollectionType.HASH, Bytes.wrap(new byte[] {-1, -1}));
      Key collection = TableKeys.collection(element);
      Key deletion = TableKeys.deletion(key, new Dot(-1, 7));
      assertThat(List.of(collection, element, TableKeys.endOf(collection), deletion)).isSorted();
      assertThat(TableKeys.isCollection(collection)).isTrue();
      assertThat(TableKeys.isDeletion(deletion)).isTrue();
      assertThat(TableKeys.isCollection(element) || TableKeys.isDeletion(element)).isFalse();
      assertThat(List.of(collection, deletion))
          .allSatisfy(row -> {
            assertThat(TableKeys.collection(row)).isEqualTo(collection);
            assertThat(TableKeys.owner(row)).isEqualTo(key);
          });
    }
  }
}
