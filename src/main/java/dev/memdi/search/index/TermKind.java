package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexField;
import java.nio.ByteBuffer;
import org.apache.lucene.util.BytesRef;
import org.tartarus.snowball.ext.EnglishStemmer;

/** Encodes terms. All fields share one dictionary, so a term starts with its field and its kind. */
enum TermKind {
  /** A word or a tag. */
  PLAIN('p'),
  /** The stem of a word that differs from it. */
  STEM('s'),
  MISSING('m');

  static final int HEADER_BYTES = 3;
  private static final int MIN_STEMMED_BYTES = 4;
  private static final int MAX_STEMMED_BYTES = 128;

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

  static Bytes stem(Bytes word) {
    int length = word.length();
    // All English suffixes end with a letter from a to z.
    if (length < MIN_STEMMED_BYTES || length > MAX_STEMMED_BYTES || word.at(length - 1) < 'a') {
      return word;
    }
    String text = word.utf8();
    if (text.indexOf(0xFFFD) >= 0) {
      return word; // not UTF-8: different words would get one stem
    }
    var stemmer = new EnglishStemmer();
    stemmer.setCurrent(text);
    stemmer.stem();
    return Bytes.utf8(stemmer.getCurrent());
  }
}
