package dev.memdi.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PackedListTest {
  private final Random random = new Random(1);

  @Test
  void repliesOfAllKindsAndSizesComeBackWithTheirEstimate() {
    List<ReplyValue> plain = IntStream.range(0, 1000).mapToObj(this::reply).toList();
    List<ReplyValue> packed = PackedList.of(plain, it -> it);

    ReplyValue reply = ReplyValue.array(packed);

    assertThat(reply).isEqualTo(ReplyValue.array(plain));
    assertThat(SizeEstimate.of(reply)).isEqualTo(SizeEstimate.of(ReplyValue.array(plain)));
    assertThatThrownBy(() -> packed.add(ReplyValue.OK))
        .isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void elementsComeBackWithTheirEstimate() {
    List<Element> plain =
        IntStream.range(0, 300).mapToObj(at -> new Element(bytes(at), bytes(at % 3))).toList();
    Result packed = new Result.Elements(PackedList.of(plain, it -> it), false);

    assertThat(packed).isEqualTo(new Result.Elements(plain, false));
    assertThat(SizeEstimate.of(packed))
        .isEqualTo(SizeEstimate.of(new Result.Elements(plain, false)));
  }

  @Test
  void copiedStringsComeBackInEachView() {
    List<Bytes> plain =
        IntStream.range(0, 600).mapToObj(at -> bytes(at % 97 == 0 ? 3000 : at % 120)).toList();
    PackedReplies copies = new PackedReplies();
    plain.forEach(it -> copies.addBulk(Bytes.utf8("x").concat(it).array(), 1, it.length() + 1));
    List<Element> pairs =
        IntStream.range(0, 300)
            .mapToObj(at -> new Element(plain.get(2 * at), plain.get(2 * at + 1)))
            .toList();

    assertThat(PackedList.strings(copies)).isEqualTo(plain);
    assertThat(PackedList.bulks(PackedList.strings(copies))).isEqualTo(PackedList.bulks(plain));
    for (boolean withValues : new boolean[] {false, true}) {
      List<Element> model = withValues ? pairs : plain.stream().map(Element::named).toList();
      List<Element> view = PackedList.elements(copies, withValues);
      assertThat(view).isEqualTo(model);
      assertThat(SizeEstimate.of(new Result.Elements(view, false)))
          .isEqualTo(SizeEstimate.of(new Result.Elements(model, false)));
      for (int parts = 1; parts <= 3; parts++) {
        assertThat(PackedList.bulks(view, parts != 2, parts != 1))
            .isEqualTo(PackedList.bulks(model, parts != 2, parts != 1));
      }
    }
  }

  /** One block has an item that is too large to be packed, and another one has a simple string. */
  private ReplyValue reply(int at) {
    return switch (at == 200 || at == 400 ? at : random.nextInt(6)) {
      case 200 -> ReplyValue.bulk(bytes(70_000));
      case 400 -> ReplyValue.array(ReplyValue.OK, ReplyValue.integer(Long.MIN_VALUE));
      case 0 -> ReplyValue.integer(random.nextLong() >> random.nextInt(64));
      case 1 -> new ReplyValue.Real(bytes(3));
      case 2 -> random.nextBoolean() ? ReplyValue.NULL : ReplyValue.NULL_ARRAY;
      case 3 -> ReplyValue.map(List.of(reply(0), reply(0)));
      default -> ReplyValue.bulk(bytes(random.nextInt(200)));
    };
  }

  private Bytes bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }
}
