package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexField;
import java.nio.ByteBuffer;
import org.apache.lucene.util.BytesRef;

/** Encodes terms. All fields share one dictionary, so a term starts with its field and its kind. */
enum TermKind {
  /** A word or a tag. */
  PLAIN('p'),
  /** The stem of a word that differs from it. */
  STEM('s'),
  MISSING('m');

  static final int HEADER_BYTES = 3;

  private final byte code;

  TermKind(char code) {
    this.code = (byte) code;
  }

  BytesRef term(IndexField field, Bytes text) {
    ByteBuffer term = ByteBuffer.allocate(HEADER_BYTES + text.length());
    return new BytesRef(
        term.putShort((short) field.position()).put(code).put(text.array()).array());
  }

  static Bytes text(BytesRef term) {
    return Bytes.copyOf(term.bytes, term.offset + HEADER_BYTES, term.offset + term.length);
  }
}
