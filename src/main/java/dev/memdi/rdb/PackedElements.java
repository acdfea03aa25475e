package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the elements that Redis packs into one string, one after the other. */
final class PackedElements {
  /** The encodings. A zipmap has names and values in turn. */
  enum Format {
    LISTPACK,
    ZIPLIST,
    ZIPMAP,
    INTSET
  }

  private static final int END = 0xff;
  private static final int FOUR_BYTES_FOLLOW = 0xfe;
  private static final int UNCOUNTED = -1;

  /** An element of two bytes takes as long to decode as a string of this size. */
  private static final int ELEMENT_COST = 32;

  private final RdbInput outer;
  private final RdbInput in;
  private final Format format;
  private final long announced;
  private int width; // of the numbers of an intset
  private long count;
  private boolean isAhead; // the next element is decoded, and not yet taken
  private long number;
  private @Nullable Bytes text; // null if the element is a number

  /** Opens the next string of the input. It must be read until {@link #hasNext} is false. */
  PackedElements(RdbInput outer, Format format) throws IOException {
    this.outer = outer;
    this.in = outer.openString();
    this.format = format;
    long size = in.left();
    if (format == Format.INTSET) {
      width = (int) in.littleEndian(4);
      BadData.check(width == 2 || width == 4 || width == 8, "an intset has an invalid header");
      announced = in.littleEndian(4);
    } else if (format == Format.ZIPMAP) {
      int pairs = in.next();
      announced = pairs >= FOUR_BYTES_FOLLOW ? UNCOUNTED : 2L * pairs;
    } else {
      BadData.check(in.littleEndian(4) == size, "a packed value has another size than its string");
      var _ = in.bytes(format == Format.ZIPLIST ? 4 : 0); // the offset of the last element
      long elements = in.littleEndian(2);
      announced = elements == 0xffff ? UNCOUNTED : elements;
    }
  }

  boolean hasNext() throws IOException {
    if (isAhead) {
      return true;
    }
    text = null;
    if (format == Format.INTSET) {
      if (in.left() == 0) {
        return ended();
      }
      number = in.signed(width);
    } else {
      int first = in.next();
      if (first == END) {
        return ended();
      } else if (format == Format.LISTPACK) {
        decodeListpack(first);
      } else if (format == Format.ZIPLIST) {
        decodeZiplist(first);
      } else {
        decodeZipmap(first);
      }
    }
    outer.countDecompressed(ELEMENT_COST);
    count++;
    isAhead = true;
    return true;
  }

  Bytes string() throws IOException {
    take();
    return text == null ? RdbInput.digits(number) : text;
  }

  long integer() throws IOException {
    take();
    try {
      return text == null ? number : Long.parseLong(text.utf8());
    } catch (NumberFormatException _) {
      throw BadData.damaged("a packed value has a text in place of a number");
    }
  }

  private void take() throws IOException {
    BadData.check(hasNext(), "a packed value lacks an element");
    isAhead = false;
  }

  private boolean ended() throws BadData {
    BadData.check(
        in.left() == 0 && (announced == UNCOUNTED || announced == count),
        "a packed value does not have the elements that it announces");
    return false;
  }

  private void decodeListpack(int first) throws IOException {
    long before = in.left() + 1;
    if (first < 0x80) {
      number = first;
    } else if (first < 0xc0) {
      readText(first & 0x3f);
    } else if (first < 0xe0) {
      number = (((long) first << Byte.SIZE) | in.next()) << 51 >> 51; // 13 bits with a sign
    } else if (first < 0xf0) {
      readText((first & 0x0f) << Byte.SIZE | in.next());
    } else if (first == 0xf0) {
      readText(in.littleEndian(4));
    } else {
      BadData.check(first <= 0xf4, "a listpack has an unknown encoding");
      number = in.signed(first == 0xf4 ? 8 : first - 0xf1 + 2);
    }
    // The element's size follows in groups of seven bits, for reading backward. Older servers
    // put a zero in front of some sizes.
    long size = before - in.left();
    long repeated = 0;
    for (int i = 0; i < 5 && repeated < size; i++) {
      repeated = repeated << 7 | (in.next() & 0x7f);
    }
    BadData.check(repeated == size, "an element of a listpack has two different sizes");
  }

  private void decodeZiplist(int sizeOfPrevious) throws IOException {
    if (sizeOfPrevious == FOUR_BYTES_FOLLOW) {
      var _ = in.littleEndian(4);
    }
    int first = in.next();
    if (first < 0x40) {
      readText(first);
    } else if (first < 0x80) {
      readText((first & 0x3f) << Byte.SIZE | in.next());
    } else if (first < 0xc0) {
      readText(in.bigEndian(4));
    } else if (first > 0xf0 && first < 0xfe) {
      number = first - 0xf1L;
    } else {
      number =
          switch (first) {
            case 0xfe -> in.signed(1);
            case 0xc0 -> in.signed(2);
            case 0xf0 -> in.signed(3);
            case 0xd0 -> in.signed(4);
            case 0xe0 -> in.signed(8);
            default -> throw BadData.damaged("a ziplist has an unknown encoding");
          };
    }
  }

  private void decodeZipmap(int first) throws IOException {
    long length = first == FOUR_BYTES_FOLLOW ? in.littleEndian(4) : first;
    int padding = count % 2 == 1 ? in.next() : 0; // only values have it
    readText(length);
    var _ = in.bytes(padding);
  }

  private void readText(long length) throws IOException {
    text = Bytes.wrap(in.bytes(length));
  }
}
