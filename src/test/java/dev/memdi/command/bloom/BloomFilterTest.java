package dev.memdi.command.bloom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.command.PlainShard;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BloomFilterTest {
  private static final int BATCH = 5000;
  private final PlainShard shard = new PlainShard();

  private String run(String line) {
    return shard.run(line).replaceAll("\\w+\\[(?:value|line)=([^]]*)]", "$1");
  }

  /** Sends numbered items to the key {@code f}, and counts the positive replies. */
  private long positives(String command, String prefix, int count) {
    long found = 0;
    for (int from = 0; from < count; from += BATCH) {
      String line =
          IntStream.range(from, Math.min(count, from + BATCH))
              .mapToObj(i -> prefix + i)
              .collect(Collectors.joining(" ", command + " f ", ""));
      Result result = shard.result(PlainShard.operation(line));
      Result only = result instanceof Result.Many many ? many.results().getFirst() : result;
      var reply = (ReplyValue.Aggregate) ((Result.Replied) only).value();
      found += Collections.frequency(reply.items(), new ReplyValue.Bool(true));
    }
    return found;
  }

  private void checkRate(double rate, String options, int items, int subFilters, int probes) {
    assertThat(run("BF.RESERVE f " + rate + " " + options)).isEqualTo("OK");
    long added = positives("BF.MADD", "in", items);

    assertThat(run("BF.INFO f"))
        .contains("filters, " + subFilters + ",", "inserted, " + added + ",");
    checkNoFalseNegatives(items);
    double measured = (double) positives("BF.MEXISTS", "out", probes) / probes;
    System.out.printf("rate %s, %s, %d items: measured %s%n", rate, options, items, measured);
    // Far fewer would mean wasted memory. Small sub-filters waste some, since blocks are whole.
    assertThat(measured).isBetween(rate / 20, rate);
  }

  private void checkNoFalseNegatives(int items) {
    assertThat(positives("BF.MEXISTS", "in", items)).as("no false negatives").isEqualTo(items);
  }

  /** Restores zeros as the first block of the oldest array. */
  private String restoreEmptyBlock(boolean first, int length) {
    Element block = new Element(Bytes.wrap(new byte[6]), Bytes.wrap(new byte[length]));
    return shard.restore("f", CollectionType.BLOOM, first, List.of(block));
  }

  /** Plants the bug in the data: an older array without bits is as good as never asked. */
  @Test
  void checkFailsIfOnlyTheNewestArrayIsAsked() {
    positives("BF.MADD", "in", 200);
    checkNoFalseNegatives(200);
    restoreEmptyBlock(true, SubFilter.BLOCK_BYTES);
    assertThatThrownBy(() -> checkNoFalseNegatives(200)).hasMessageContaining("no false negatives");
  }

  @Test
  void laterBatchOfARestoreKeepsAClientsItem() {
    run("BF.ADD f a");
    assertThat(restoreEmptyBlock(false, SubFilter.BLOCK_BYTES))
        .contains("a client changed the key");
    assertThat(run("BF.EXISTS f a")).isEqualTo("true");
  }

  @Test
  void missingHeaderOrShortBlockGivesAnError() {
    for (String before : List.of("BF.CARD f", "BF.ADD f a")) {
      run(before);
      restoreEmptyBlock(true, 0);
      assertThat(List.of(run("BF.ADD f b"), run("BF.EXISTS f a")))
          .allMatch(it -> it.startsWith("ERR"));
      run("DEL f");
    }
  }

  @Test
  void errorRateHoldsAfterGrowth() {
    checkRate(0.02, "500", 3500, 3, 5000);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "0.01, 100, 102300, 10, 100000",
    "0.01, 10000, 150000, 4, 100000",
    "0.01, 100000 NONSCALING, 100000, 1, 100000",
    "0.01, 1000 EXPANSION 1, 50000, 50, 30000",
    "0.001, 5000 EXPANSION 4, 105000, 3, 400000",
    "0.0001, 10000, 70000, 3, 500000",
    "0.5, 10000, 83000, 3, 20000"
  })
  void errorRateHoldsInFullFilters(
      double rate, String options, int items, int subFilters, int probes) {
    checkRate(rate, options, items, subFilters, probes);
  }

  /** Probing can't measure such rates, but the set bits give the chance that a random item hits. */
  @ParameterizedTest
  @ValueSource(doubles = {1e-6, 1e-9, 1e-12, 1e-20})
  void setBitsStayWithinTinyErrorRatesAfterGrowth(double rate) {
    BloomHeader header = new BloomHeader(rate, 4000, 2);
    Random random = new Random(1);
    double chance = 0;
    while (header.subFilters().size() < 3) {
      SubFilter array = header.grow();
      byte[][] blocks = new byte[array.blocks()][SubFilter.BLOCK_BYTES];
      for (; header.items() < header.capacity(); header.countItem()) {
        ItemHash item = new ItemHash(random.nextLong(), random.nextLong());
        array.add(blocks[array.blockOf(item)], item);
      }
      for (byte[] block : blocks) {
        chance += chanceOfHit(BitSet.valueOf(block), array.slices()) / blocks.length;
      }
    }
    System.out.printf("rate %s: computed %s%n", rate, chance);
    assertThat(chance).isBetween(rate / 1000, rate);
  }

  private static double chanceOfHit(BitSet block, int slices) {
    int width = SubFilter.BLOCK_BYTES * Byte.SIZE / slices;
    double chance = 1;
    for (int slice = 0; slice < slices; slice++) {
      chance *= (double) block.get(slice * width, (slice + 1) * width).cardinality() / width;
    }
    return chance;
  }

  @Test
  void addStoresOneBlockOfAHugeFilter() {
    run("BF.RESERVE f 1e-20 4294967296");
    long empty = Long.parseLong(run("MEMORY USAGE f SAMPLES 0"));
    assertThat(run("BF.ADD f a")).isEqualTo("true");

    assertThat(empty).isLessThan(512);
    assertThat(Long.parseLong(run("MEMORY USAGE f SAMPLES 0")) - empty).isBetween(512L, 700L);
  }

  @Test
  void knownItemKeepsTheRevision() {
    run("BF.ADD f a");
    Operation read = new Operation.Contains(Key.utf8("f"));
    Result before = shard.result(read);

    assertThat(run("BF.ADD f a")).isEqualTo("false");
    assertThat(shard.result(read)).isEqualTo(before);
    assertThat(run("BF.ADD f b")).isEqualTo("true");
    assertThat(shard.result(read)).isNotEqualTo(before);
  }

  @Test
  void fullFilterRejectsOnlyNewItems() {
    assertThat(run("BF.INSERT f CAPACITY 2 NONSCALING ITEMS a a items c a"))
        .isEqualTo("[true, false, true, ERR non scaling filter is full, false]");
    assertThat(run("BF.ADD f c")).isEqualTo("ERR non scaling filter is full");
    assertThat(run("BF.INFO f")).endsWith("inserted, 2, Expansion rate, nil]");
  }

  @Tag("long")
  @Test
  void growthEndsAtTheLimitOfSubFilters() {
    run("BF.RESERVE f 1e-20 1 EXPANSION 1");
    assertThat(positives("BF.MADD", "in", 1030)).isEqualTo(1024);
    assertThat(run("BF.ADD f more")).startsWith("ERR filter is full at 1024 sub-filters");
  }

  @Test
  void missingKeysAndOtherTypesContainNothing() {
    run("RPUSH list a");
    assertThat(run("BF.MEXISTS f a b")).isEqualTo("[false, false]");
    assertThat(run("BF.CARD f")).isEqualTo("0");
    assertThat(run("BF.EXISTS list a")).isEqualTo("false");
    assertThat(List.of("BF.ADD list a", "BF.CARD list", "BF.INFO list", "BF.RESERVE list 0.1 1"))
        .allSatisfy(line -> assertThat(run(line)).startsWith("WRONGTYPE"));
  }

  @Test
  void existingFilterKeepsItsParameters() {
    run("BF.ADD f a");
    assertThat(run("BF.RESERVE f 0.1 5")).isEqualTo("ERR item exists");
    assertThat(run("BF.INSERT f CAPACITY 1 NONSCALING ITEMS b")).isEqualTo("[true]");
    assertThat(run("BF.INFO f")).startsWith("[Capacity, 100, Size, 512,").endsWith("rate, 2]");
  }

  @ParameterizedTest
  @CsvSource({
    "BF.RESERVE f 1e-21 1, bad error rate",
    "BF.RESERVE f 1 1, bad error rate",
    "BF.RESERVE f nan 1, bad error rate",
    "BF.RESERVE f 0.1 0, bad capacity",
    "BF.RESERVE f 0.1 4294967297, bad capacity",
    "BF.RESERVE f 0.1 1 EXPANSION 32769, bad expansion",
    "BF.RESERVE f 0.1 1 EXPANSION, syntax",
    "BF.RESERVE f 0.1 1 NONSCALING EXPANSION 2, nonscaling",
    "BF.INSERT f CAPACITY 5, syntax",
    "BF.INSERT f CAPACITY 5 ITEMS, wrong number",
    "BF.INSERT f NOCREATE ITEMS a, not found",
    "BF.INFO f, not found"
  })
  void invalidCommandCreatesNothing(String line, String error) {
    assertThat(run(line)).startsWith("ERR " + error);
    assertThat(run("EXISTS f")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8, 16, 20, 28, 32})
  void headerWithANegativeFieldIsRejected(int offset) {
    BloomHeader header = new BloomHeader(0.01, 100, 2);
    header.grow();
    byte[] stored = header.encode().array();
    stored[offset] = -1;
    assertThatThrownBy(() -> BloomHeader.decode(Bytes.wrap(stored)))
        .hasMessageContaining("header of a Bloom filter");
  }
}
