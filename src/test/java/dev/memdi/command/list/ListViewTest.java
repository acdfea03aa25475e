package dev.memdi.command.list;

import static dev.memdi.command.PlainShard.TOO_MUCH;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.command.PlainShard;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ListViewTest {
  private final PlainShard shard = new PlainShard();

  @Test
  void namesKeepTheOrderOfPositions() {
    NavigableSet<Long> positions = new TreeSet<>();
    for (int shift = 0; shift < Long.SIZE; shift++) {
      for (long near = -1; near <= 1; near++) {
        positions.addAll(List.of((1L << shift) + near, -(1L << shift) + near));
      }
    }
    List<Bytes> names = positions.stream().map(ListView::name).toList();
    assertThat(names).isSorted();
    assertThat(names.stream().map(ListView::position)).containsExactlyElementsOf(positions);
  }

  @Test
  void namesAreAStoredFormat() {
    assertThat(ListView.name(0).array()).containsExactly(0x80);
    assertThat(ListView.name(255L << 16).array()).containsExactly(0x81, 0xFF);
    assertThat(ListView.name(-2L << 16).array()).containsExactly(0x7E, 0xFE);
    assertThat(ListView.name(0x0102_8000L).array()).containsExactly(0x82, 1, 2, 0x80);
  }

  @Test
  void manyInsertsAtOnePlaceKeepTheOrder() {
    Random random = new Random(1);
    for (String side : List.of("BEFORE", "AFTER", "")) {
      List<String> expected = new ArrayList<>(List.of("a", "b", "c"));
      shard.run("DEL k");
      shard.run("RPUSH k a b c");
      for (int i = 0; i < 300; i++) {
        String pivot = side.isEmpty() && i > 0 ? "v" + (i - 1) : "b";
        boolean before = side.isEmpty() ? random.nextBoolean() : side.equals("BEFORE");
        shard.run("LINSERT k " + (before ? "BEFORE " : "AFTER ") + pivot + " v" + i);
        expected.add(expected.indexOf(pivot) + (before ? 0 : 1), "v" + i);
      }
      assertThat(shard.run("LRANGE k 0 -1")).isEqualTo(expected.toString());
    }
  }

  @Test
  @Tag("long")
  void aMillionElementsAreTrimmedOrRefused() {
    shard.fill("RPUSH k", 1_000_000);
    for (String line : List.of("LRANGE k 0 -1", "LPOP k 999999", "SORT k")) {
      assertThat(shard.run(line)).as(line).startsWith(TOO_MUCH);
    }
    assertThat(shard.run("LREM k 0 none")).as("a search keeps nothing").isEqualTo("0");
    for (int i = 0; i < 40; i++) { // uses up the gap, and must not move the whole list
      assertThat(shard.run("LINSERT k BEFORE 999 x")).isEqualTo(Integer.toString(1_000_001 + i));
    }
    assertThat(shard.run("SORT k BY nosort DESC LIMIT 1 2")).isEqualTo("[999998, 999997]");
    assertThat(shard.run("LINDEX k 500040")).isEqualTo("500000");
    assertThat(shard.run("LTRIM k 500040 500042")).isEqualTo("OK");
    assertThat(shard.run("LRANGE k 0 -1")).isEqualTo("[500000, 500001, 500002]");
  }
}
