package dev.memdi.leaderless.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.FullSync;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** In a full sync, a replica gets only the keys that differ, and the result is the same. */
class PageDigestTest {
  private final TreeKeyTable table = new TreeKeyTable();
  private final PartitionState here = state(1, new TreeKeyTable());
  private final PartitionState away = state(2, table);
  private int sent;

  private static PartitionState state(long writer, KeyTable table) {
    return new PartitionState(writer, () -> 1, table, LeaderlessRules.SOUND); // remembers nothing
  }

  private static void set(PartitionState state, int key, String value) {
    TestValues.set(state, Key.utf8("key " + key), 1, Version.NO_DEADLINE, Bytes.utf8(value));
  }

  private void compare() {
    FullSync sync = here.fullSync();
    while (!sync.isOver()) {
      Page page = sync.next(50);
      PageDigest outline = PageDigest.of(page).orElseThrow();
      List<Put.Item> known = outline.knownTo(table);
      Page rest = PageDigest.rest(page, outline.without(known));
      sent += rest.items().size();
      assertThat(away.merge(outline.join(known, rest).orElseThrow())).isTrue();
    }
  }

  private List<List<Version>> versions(PartitionState state) {
    return IntStream.range(0, 1_000)
        .mapToObj(key -> state.get(Key.utf8("key " + key)).versions())
        .toList();
  }

  @Test
  void onlyKeysThatDifferAreSent() {
    for (int key = 0; key < 1_000; key++) {
      set(here, key, "old");
    }
    compare();
    assertThat(sent).isEqualTo(1_000);
    assertThat(versions(away)).isEqualTo(versions(here));
    sent = 0;
    Random random = new Random(1);
    for (int i = 0; i < 30; i++) {
      set(here, random.nextInt(1_000), "new");
      Key deleted = Key.utf8("key " + random.nextInt(1_000));
      here.delete(deleted, Replaced.of(here.seen(deleted)));
    }
    compare();
    assertThat(sent).isBetween(1, 30);
    assertThat(versions(away)).isEqualTo(versions(here));
    assertThat(away.versionVector()).isEqualTo(here.versionVector());
  }

  @Test
  void restOfAnotherPageIsNotTaken() {
    for (int key = 0; key < 100; key++) {
      set(here, key, "old");
    }
    FullSync sync = here.fullSync();
    Page first = sync.next(50);
    PageDigest outline = PageDigest.of(first).orElseThrow();
    assertThat(outline.join(List.of(), sync.next(50))).isEmpty();
    assertThat(outline.join(List.of(), PageDigest.rest(first, List.of()))).isEmpty();
    assertThat(outline.join(List.of(), first)).contains(first);
  }

  /** A digest that arrives twice is answered twice, and the replica may have changed meanwhile. */
  @Test
  void restThatWasWantedBeforeTheReplicaChangedIsNotTaken() {
    for (int key = 0; key < 3; key++) {
      set(here, key, "old");
    }
    Page page = here.fullSync().next(50);
    PageDigest outline = PageDigest.of(page).orElseThrow();
    List<Put.Item> known = page.items().subList(0, 2);
    Page rest = page.with(page.items().subList(1, 2));
    assertThat(outline.join(known, rest)).as("it would delete the last key").isEmpty();
  }

  /** The replicas differ only in the removed part of a counter. */
  @Test
  void counterEntriesWithOtherCancellationsDiffer() {
    Dot dot = new Dot(7, 1_000);
    CounterEntry one = new CounterEntry(1, 50, 0, 10, 3, Optional.of(new Dot(8, 1)));
    CounterEntry other = new CounterEntry(1, 50, 0, 9, 33, Optional.of(new Dot(8, 32)));
    assertThat(outline(new Version(dot, 1, Version.NO_DEADLINE, one)))
        .isNotEqualTo(outline(new Version(dot, 1, Version.NO_DEADLINE, other)));
  }

  private static PageDigest outline(Version version) {
    KeyVersions state = new KeyVersions(List.of(version), DotSet.NONE);
    Put.Item item = new Put.Item(Key.utf8("counter"), state, DotSet.NONE);
    Page page = new Page(DotSet.NONE, List.of(), Optional.empty(), Optional.empty(), List.of(item));
    return PageDigest.of(page).orElseThrow();
  }
}
