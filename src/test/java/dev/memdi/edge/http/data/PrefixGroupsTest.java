package dev.memdi.edge.http.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.edge.http.data.PrefixGroups.Group;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PrefixGroupsTest {
  private record Sized(String name, long bytes, int database) {}

  private static Bytes bytes(String name) {
    return Bytes.wrap(name.getBytes(ISO_8859_1));
  }

  private static List<String> prefixesOf(String... names) {
    PrefixGroups groups = new PrefixGroups(10);
    Stream.of(names).forEach(name -> groups.add(bytes(name), 1, 0));
    return groups.largest().stream().map(group -> group.prefix().utf8()).toList();
  }

  @Test
  void prefixesAreWhatPeopleMean() {
    assertThat(prefixesOf("user:12:cart", "user:123:cart")).containsExactly("user:");
    assertThat(prefixesOf("bull:mail:1", "bull:mail:2:lock")).containsExactly("bull:mail:");
    assertThat(prefixesOf("/api/a", "/api/b", ":1:a", ":1:b")).containsExactly("/api/", ":1:");
    assertThat(prefixesOf("plain", "", "x".repeat(PrefixGroups.MAX_LENGTH) + ":1")).isEmpty();
  }

  @Test
  void keysWithPrefixesOfTheirOwnTakeNoMoreHeap() {
    PrefixGroups groups = new PrefixGroups(5);
    for (int i = 10_000; i < 20_000; i++) {
      groups.add(bytes(i + ":x"), i, 0);
      groups.passed(bytes(i + ":x"));
      assertThat(groups.size()).isLessThanOrEqualTo(6);
    }
    assertThat(groups.largest().getFirst()).isEqualTo(new Group(bytes("19999:"), 1, 19_999, 1));
  }

  /** Keys come in pages, each in any order, as they do from several databases. */
  @Test
  void theLargestGroupsHaveExactSums() {
    for (int round = 0; round < TestProfile.count(300, 10_000); round++) {
      long seed = TestProfile.firstSeed() + round;
      Random random = new Random(seed);
      List<Sized> keys =
          Stream.generate(() -> randomKey(random))
              .limit(random.nextInt(200))
              .sorted(Comparator.comparing(key -> bytes(key.name)))
              .toList();
      int limit = 1 + random.nextInt(6);
      PrefixGroups groups = new PrefixGroups(limit);
      for (int from = 0, to; from < keys.size(); from = to) {
        to = Math.min(keys.size(), from + 1 + random.nextInt(10));
        List<Sized> page = new ArrayList<>(keys.subList(from, to));
        Collections.shuffle(page, random);
        page.forEach(key -> groups.add(bytes(key.name), key.bytes, key.database));
        groups.passed(bytes(keys.get(to - 1).name));
      }

      assertThat(groups.largest()).as("seed %d", seed).isEqualTo(expected(keys, limit));
      assertThat(groups.all())
          .extracting(Group::keys, Group::bytes)
          .containsExactly((long) keys.size(), sum(keys));
      assertThat(groups.ungrouped().bytes())
          .isEqualTo(sum(keys.stream().filter(key -> key.name.matches("[^:/]*")).toList()));
    }
  }

  private static Sized randomKey(Random random) {
    StringBuilder name = new StringBuilder();
    random.ints(random.nextInt(7), 0, 6).forEach(at -> name.append("ab:/\0ÿ".charAt(at)));
    return new Sized(name.toString(), 1 + random.nextInt(1 << 30), random.nextInt(16));
  }

  private static long sum(List<Sized> keys) {
    return keys.stream().mapToLong(Sized::bytes).sum();
  }

  private static List<Group> expected(List<Sized> keys, int limit) {
    return keys.stream()
        .filter(key -> !key.name.matches("[^:/]*"))
        .collect(Collectors.groupingBy(key -> key.name.replaceFirst("([:/]).*", "$1")))
        .values()
        .stream()
        .map(PrefixGroupsTest::groupOf)
        .sorted(Comparator.comparingLong(Group::bytes).reversed())
        .limit(limit)
        .toList();
  }

  private static Group groupOf(List<Sized> keys) {
    String first = keys.getFirst().name;
    String common =
        IntStream.rangeClosed(1, first.length())
            .mapToObj(end -> first.substring(0, end))
            .filter(start -> start.matches(".*[:/]"))
            .filter(start -> keys.stream().allMatch(key -> key.name.startsWith(start)))
            .toList()
            .getLast();
    int databases = keys.stream().mapToInt(key -> 1 << key.database).reduce(0, (a, b) -> a | b);
    return new Group(bytes(common), keys.size(), sum(keys), databases);
  }
}
