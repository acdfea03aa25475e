package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementSlice;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ElementLookupTest {
  private final Random random = new Random(TestProfile.firstSeed());

  @Test
  void findsWhatAMapFindsAtAnyDistanceAndInAnyOrder() {
    for (int round = 0; round < 40; round++) {
      int longest = List.of(0, 20, 240, 300).get(round % 4);
      BPlusTree tree = BPlusTree.packed();
      TreeMap<Bytes, Bytes> model = new TreeMap<>();
      for (int i = random.nextInt(3000); i > 0; i--) {
        Bytes name = name(longest);
        Bytes value = name(random.nextInt(20) == 0 ? 300 : 0);
        int part = random.nextInt(8) == 0 ? 2 * random.nextInt(2) : 1;
        Bytes key = Bytes.wrap(Elements.key(7, part, name));
        tree.put(StoredValue.of(key, value, 0, StoredValue.NO_DEADLINE));
        if (part == 1) {
          model.put(name, value);
        }
      }
      List<Bytes> names =
          new ArrayList<>(
              Stream.generate(() -> name(longest)).limit(1 << random.nextInt(13)).toList());
      names.subList(0, names.size() * 9 / 10).sort(null);

      var lookup = (round % 3 == 0 ? tree.view() : tree).lookup(7, 1);
      List<Bytes> found = new ArrayList<>();
      for (Bytes name : names) {
        byte[] framed = Bytes.utf8("<").concat(name).concat(Bytes.utf8(">")).array();
        found.add(lookup.apply(new ElementSlice().setName(framed, 1, framed.length - 1)));
      }
      assertThat(found).isEqualTo(names.stream().map(model::get).toList());
    }
  }

  /** Names that are prefixes of each other, and some near the limits of a header. */
  private Bytes name(int longest) {
    int zeros = longest * random.nextInt(3) / 2;
    byte[] name = new byte[zeros + random.nextInt(9)];
    for (int at = zeros; at < name.length; at++) {
      name[at] = (byte) (random.nextInt(3) - 1);
    }
    return Bytes.wrap(name);
  }
}
