package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ElementReaderTest {
  private final BPlusTree cells = new BPlusTree();
  private final ElementReader reader = new ElementReader(cells, 1);

  @Test
  void noQueryCollectsMoreThanAnAnswerHolds() {
    List<Bytes> names = List.of(Bytes.utf8("a".repeat(600)), Bytes.utf8("b".repeat(600)));
    for (Bytes name : names) {
      Bytes key = Bytes.wrap(Elements.key(1, Elements.MAIN, name));
      cells.put(StoredValue.of(key, Bytes.EMPTY, 1, 0));
    }

    for (ElementQuery query :
        List.of(
            new ElementQuery.Named(names),
            new ElementQuery.All(true),
            new ElementQuery.All(false),
            new ElementQuery.Sample(1, 2, false))) {
      assertThat(reader.read(query, 0, 10_000)).isInstanceOf(Result.Elements.class);
      assertThat(reader.read(query, 0, 1000)).as("%s", query).isInstanceOf(Result.Failed.class);
    }
  }

  @Test
  void readingBeforeCountingChangesNoResult() {
    Random random = new Random(1);
    for (int size = 1; size <= 300; size++) {
      Bytes key = Bytes.wrap(Elements.key(1, Elements.MAIN, Bytes.utf8("name" + size)));
      cells.put(StoredValue.of(key, Bytes.wrap(new byte[random.nextInt(20)]), 1, 0));
      boolean values = random.nextBoolean();
      long weight = reader.weight();
      long answerBytes = random.nextBoolean() ? weight - random.nextInt(2) : weight / 3;
      Refusal busy = new Refusal.Busy("counted");

      assertThat(reader.all(values, answerBytes, random.nextLong(2 * weight), () -> null))
          .isEqualTo(reader.read(new ElementQuery.All(values), 0, answerBytes));
      assertThat(reader.all(values, weight, weight, () -> busy))
          .isInstanceOf(Result.Elements.class);
      assertThat(reader.all(values, weight, weight - 1, () -> busy))
          .isEqualTo(new Result.Failed(busy));
    }
  }

  @Test
  void hugeSampleIsRefusedByItsCountAlone() {
    cells.put(
        StoredValue.of(Bytes.wrap(Elements.key(1, Elements.MAIN, Bytes.EMPTY)), Bytes.EMPTY, 1, 0));

    assertThat(reader.read(new ElementQuery.Sample(1, 1_000_000, false), 0, 1000))
        .isInstanceOfSatisfying(
            Result.Failed.class,
            failed ->
                assertThat(((Refusal.TooLarge) failed.refusal()).size()).isGreaterThan(1_000_000));
  }
}
