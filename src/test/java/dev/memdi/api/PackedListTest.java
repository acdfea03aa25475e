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

  /** One block has an item that is too large to be packed, and another one has a simple string. */
  private ReplyValue reply(int at) {
    return switch (at == 200 || at == 400 ? at : random.nextInt(6)) {
      case 200 -> ReplyValue.bulk(bytes(70_000));
      case 400 -> ReplyValue.OK;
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
