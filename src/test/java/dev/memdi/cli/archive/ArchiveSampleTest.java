package dev.memdi.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Result;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.recovery.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every later release must read this archive of format version 1. The keys a, b and c are in three
 * shards. The keyspace carts is leaderless.
 *
 * <ol>
 *   <li>The base has a=100, b=0, c=0, gone, ttl, and a collection of each type with "first".
 *   <li>Before the second point, a MULTI moves 30 from a to b and c, and gone is deleted.
 *   <li>Before the third, a script moves 5 more. Each collection gets "second", the stream's group
 *       reads, later is set, and the order is paid.
 * </ol>
 */
class ArchiveSampleTest {
  private static final String SAMPLE = "src/test/resources/dev/memdi/earlier/0.3.0/archive-1";
  private static final Pattern WORD = Pattern.compile("first|second|group|reader");

  @TempDir Path directory;

  @Test
  void eachPointIsRebuilt() {
    Ended verified = Ended.run(new ArchiveCommand(), "--verify", SAMPLE);

    assertThat(verified.code()).as(verified.err()).isZero();
    assertThat(verified.out()).contains("default: 3 points", "orders: 2 points", "carts: a copy");
  }

  @Test
  void secondPointHasTheTransaction() throws IOException {
    assertThat(keysAt("2026-12-30T06:26:19.331Z"))
        .containsExactlyInAnyOrder(
            "default/a [70]",
            "default/b [10]",
            "default/c [20]",
            "default/ttl [59 min, hour]",
            "default/hash [first]",
            "default/set [first]",
            "default/list [first]",
            "default/zset [first]",
            "default/stream [first, group]",
            "orders/order [open]",
            "carts/cart [apples]");
  }

  @Test
  void lastPointHasTheScriptAndTheWritesToEachType() throws IOException {
    assertThat(keysAt("latest"))
        .containsExactlyInAnyOrder(
            "default/a [65]",
            "default/b [12]",
            "default/c [23]",
            "default/ttl [59 min, hour]",
            "default/later [0 min, minute]",
            "default/recent-scripts [10079 min]",
            "default/hash [first, second]",
            "default/set [first, second]",
            "default/list [first, second]",
            "default/zset [first, second]",
            "default/stream [first, group, reader, second]",
            "orders/order [paid]",
            "carts/cart [apples]");
  }

  private List<String> keysAt(String time) throws IOException {
    Path file = directory.resolve("point.backup");
    Ended restored =
        Ended.run(new RestoreCommand(), SAMPLE, "--time", time, "--to-file", file.toString());
    assertThat(restored.code()).as(restored.err()).isZero();
    Map<String, SortedSet<String>> keys = new HashMap<>();
    BackupReader.read(
        file,
        (keyspace, _, page) -> {
          for (Result.Entry entry : page.entries()) {
            // a collection has several entries
            var found = keys.computeIfAbsent(keyspace + "/" + name(entry), _ -> new TreeSet<>());
            String value = entry.value().utf8();
            found.addAll(page.collections() ? words(value) : List.of(value));
            entry.ttl().ifPresent(ttl -> found.add(ttl.toMinutes() + " min"));
          }
        });
    return keys.entrySet().stream().map(it -> it.getKey() + " " + it.getValue()).toList();
  }

  /** The key that remembers scripts has a binary prefix. */
  private static String name(Result.Entry entry) {
    return entry.key().bytes().utf8().replaceFirst("(?s).*(recent-scripts).*", "$1");
  }

  /** The words in a part of a collection, whichever way its type encodes them. */
  private static List<String> words(String part) {
    return WORD.matcher(part).results().map(MatchResult::group).toList();
  }
}
