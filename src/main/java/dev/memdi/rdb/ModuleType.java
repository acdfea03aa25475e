package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import java.io.IOException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The types of modules that memdi reads and writes. The value of each is one string. */
public enum ModuleType {
  JSON(CollectionType.JSON, "ReJSON-RL", 3),
  /** It has a name of its own, since the filters of Redis hash differently. */
  BLOOM(CollectionType.BLOOM, "memdi-blm", 1);

  // Each item of a module's value has a tag in front.
  static final int END_TAG = 0;
  static final int STRING_TAG = 5;

  /** An ID has nine of these, and then the bits of a version. */
  private static final String LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

  private static final int VERSION_BITS = 10;

  public final CollectionType collection;
  final long id;

  ModuleType(CollectionType collection, String name, int version) {
    long letters = name.chars().mapToLong(LETTERS::indexOf).reduce(0, (all, it) -> all << 6 | it);
    this.collection = collection;
    this.id = letters << VERSION_BITS | version;
  }

  static @Nullable ModuleType of(long id) {
    return Stream.of(values()).filter(it -> it.id == id).findAny().orElse(null);
  }

  static String nameOf(long id) {
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= VERSION_BITS; shift -= 6) {
      name.append(LETTERS.charAt((int) (id >>> shift) & 0x3f));
    }
    return name.toString();
  }

  Piece read(RdbInput in) throws IOException {
    BadData.check(in.next() == STRING_TAG, "the value of a module is not a string");
    Bytes value = in.string();
    BadData.check(in.next() == END_TAG, "the value of a module is more than one string");
    return new Piece.ModuleValue(this, value);
  }
}
