package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OverwritePropertyTest {
  @Test
  void viewsNeverSeeAChangeInPlace() {
    Random random = new Random(TestProfile.firstSeed());
    BPlusTree tree = BPlusTree.packed();
    TreeMap<Bytes, Bytes> model = new TreeMap<>();
    List<Map.Entry<BPlusTree.View, List<Bytes>>> views = new ArrayList<>();
    int overwritten = 0;
    for (int step = 0; step < 20_000; step++) {
      Bytes key = Bytes.utf8(Integer.toString(random.nextInt(step < 10_000 ? 8 : 600)));
      Bytes old = model.get(key);
      int choice = random.nextInt(100);
      if (choice == 0) {
        views.add(Map.entry(tree.view(), List.copyOf(model.values())));
      } else if (choice < 10) {
        tree.remove(key.array());
        model.remove(key);
      } else if (old == null || choice < 15) {
        model.put(key, Bytes.wrap(new byte[choice % 5 == 0 ? 20 : 300]));
        tree.put(StoredValue.of(key, model.get(key), 0, StoredValue.NO_DEADLINE));
      } else {
        int at = random.nextInt(300);
        byte[] replaced = tree.overwrite(key.array(), at, new byte[] {(byte) step, 1});
        if (replaced != null) {
          overwritten++;
          assertThat(at + 2).isLessThan(old.length());
          assertThat(replaced).isEqualTo(Arrays.copyOfRange(old.array(), at, at + 2));
          byte[] now = old.array().clone();
          now[at] = (byte) step;
          now[at + 1] = 1;
          model.put(key, Bytes.wrap(now));
        }
      }
    }
    views.add(Map.entry(tree.view(), List.copyOf(model.values())));
    assertThat(overwritten).isGreaterThan(3000);
    for (var view : views) {
      List<Bytes> values = new ArrayList<>();
      view.getKey().scan(stored -> values.add(stored.value()));
      assertThat(values).isEqualTo(view.getValue());
    }
  }
}
