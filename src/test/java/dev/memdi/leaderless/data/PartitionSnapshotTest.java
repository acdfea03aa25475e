package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartitionSnapshotTest {
  private static final long NOW = 10_000;

  private final VersionTable table = SharedTable.of(new PublishedKeys());

  private void put(int key, long deadline, String... values) {
    List<Version> versions = new ArrayList<>();
    for (String value : values) {
      int stamp = versions.size() + 1;
      versions.add(new Version(new Dot(stamp, 1), stamp, deadline, Bytes.utf8(value)));
    }
    table.put(Key.utf8("key %03d".formatted(key)), versions);
  }

  private static List<Result.Entry> all(PartitionSnapshot copy) {
    List<Result.Entry> entries = new ArrayList<>();
    PartitionSnapshot.Page page;
    do {
      page = copy.next();
      entries.addAll(page.entries());
    } while (!page.last());
    return entries;
  }

  @Test
  void pagesHaveAllKeysAsTheyWereWhenTheCopyWasMade() {
    for (int i = 0; i < 300; i++) {
      put(i, Version.NO_DEADLINE, "old " + i);
    }
    PartitionSnapshot copy = new PartitionSnapshot(table.view(), NOW, 500, false);
    PartitionSnapshot.Page first = copy.next();
    for (int i = 0; i < 300; i++) {
      put(i, Version.NO_DEADLINE, "new");
    }
    put(999, Version.NO_DEADLINE, "new");

    assertThat(first.entries()).hasSizeLessThan(100);
    List<Result.Entry> entries = new ArrayList<>(first.entries());
    entries.addAll(all(copy));
    assertThat(entries).hasSize(300);
    for (int i = 0; i < 300; i++) {
      assertThat(entries.get(i).value()).isEqualTo(Bytes.utf8("old " + i));
    }
  }

  @Test
  void keyHasTheValueThatReadsShowAndItsTimeToLive() {
    put(1, NOW, "expired");
    put(2, NOW + 1_000, "concurrent", "later");
    assertThat(all(new PartitionSnapshot(table.view(), NOW, 500, false)))
        .singleElement()
        .satisfies(entry -> assertThat(entry.value()).isEqualTo(Bytes.utf8("later")))
        .satisfies(entry -> assertThat(entry.ttl()).isEqualTo(Optional.of(Duration.ofSeconds(1))));
  }

  @Test
  void collectionsFollowAllValuesInParts() {
    put(1, Version.NO_DEADLINE, "value");
    Key key = Key.utf8("a");
    Header header = new Header(CollectionType.HASH, 0);
    table.put(key, List.of(new Version(new Dot(1, 1), 5, NOW + 1_000, header)));
    table.put(
        Key.utf8("empty"), List.of(new Version(new Dot(1, 2), 5, Version.NO_DEADLINE, header)));
    for (int i = 0; i < 100; i++) {
      Bytes name = Bytes.utf8("field %03d".formatted(i));
      Version element = new Version(new Dot(2, i + 1), 5, Version.NO_DEADLINE, name);
      table.put(TableKeys.element(key, CollectionType.HASH, name), List.of(element));
    }
    PartitionSnapshot copy = new PartitionSnapshot(table.view(), NOW, 500, false);
    PartitionSnapshot.Page page = copy.next();
    assertThat(page.collections()).isFalse();
    assertThat(page.entries()).singleElement().matches(entry -> !entry.key().equals(key));
    List<Element> elements = new ArrayList<>();
    int pages = 0;
    while (!page.last()) {
      page = copy.next();
      assertThat(page.collections()).isTrue();
      for (Result.Entry entry : page.entries()) {
        assertThat(entry.key()).isEqualTo(key);
        assertThat(entry.ttl()).contains(Duration.ofSeconds(1));
        CollectionPart part = CollectionPart.of(entry.value());
        assertThat(part.first()).isEqualTo(elements.isEmpty());
        elements.addAll(part.elements());
      }
      pages++;
    }
    assertThat(pages).isGreaterThan(5);
    assertThat(elements).hasSize(100).allMatch(each -> each.name().equals(each.value()));
    assertThat(elements.getFirst().name()).isEqualTo(Bytes.utf8("field 000"));
  }
}
