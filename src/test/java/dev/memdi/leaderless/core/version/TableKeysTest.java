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

  /** Few different bytes, so that keys begin alike. */
  private Bytes bytes() {
    byte[] bytes = new byte[random.nextInt(100) == 0 ? 300 : random.nextInt(5)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt(-2, 2);
    }
    return Bytes.wrap(bytes);
  }

  @Test
  void placesHaveTheOrderOfTheirKeysAndBelongToThem() {
    for (int i = 0; i < 20_000; i++) {
      Key one = new Key(bytes());
      Key other = new Key(bytes());
      Key place = TableKeys.of(one);
      assertThat(Integer.signum(place.compareTo(TableKeys.of(other))))
          .isEqualTo(Integer.signum(one.compareTo(other)));
      assertThat(place.bytes().startsWith(TableKeys.of(other.bytes())))
          .isEqualTo(one.bytes().startsWith(other.bytes()));
      assertThat(TableKeys.owner(place)).isEqualTo(one);
      assertThat(TableKeys.isElement(place)).isFalse();
      assertThat(TableKeys.length(place)).isEqualTo(place.bytes().length());
      Key element = TableKeys.element(one, CollectionType.SET, other.bytes());
      assertThat(TableKeys.isElement(element)).isTrue();
      assertThat(element).isGreaterThan(place);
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
          .allSatisfy(place -> {
            assertThat(TableKeys.collection(place)).isEqualTo(collection);
            assertThat(TableKeys.owner(place)).isEqualTo(key);
          });
    }
  }
}
