package dev.memdi.rdb;

import static dev.memdi.rdb.PackedElements.Format.INTSET;
import static dev.memdi.rdb.PackedElements.Format.LISTPACK;
import static dev.memdi.rdb.PackedElements.Format.ZIPLIST;
import static dev.memdi.rdb.PackedElements.Format.ZIPMAP;

import dev.memdi.api.Bytes;
import dev.memdi.rdb.PackedElements.Format;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Decodes the value of a key into pieces. */
final class ValueReader {
  // How a node of a list is stored.
  private static final int ONE_VALUE = 1;
  private static final int PACKED_VALUES = 2;

  private final RdbInput in;
  private final RdbListener listener;
  private final PieceBatch<Bytes> items;
  private final PieceBatch<Bytes> members;
  private final PieceBatch<Piece.Score> scores;
  private final PieceBatch<Piece.Field> fields;

  ValueReader(RdbInput in, RdbListener listener) {
    this.in = in;
    this.listener = listener;
    this.items = new PieceBatch<>(listener, Piece.Items::new);
    this.members = new PieceBatch<>(listener, Piece.Members::new);
    this.scores = new PieceBatch<>(listener, Piece.Scores::new);
    this.fields = new PieceBatch<>(listener, Piece.Fields::new);
  }

  /** What {@code TYPE} calls a value of that code; null if it can't be read. */
  static @Nullable String typeOf(int code, boolean isValkey) {
    return switch (code) {
      case Codes.STRING -> "string";
      case Codes.LIST, Codes.LIST_ZIPLIST, Codes.LIST_OF_ZIPLISTS, Codes.LIST_OF_LISTPACKS ->
          "list";
      case Codes.SET, Codes.SET_INTSET, Codes.SET_LISTPACK -> "set";
      case Codes.ZSET, Codes.ZSET_TEXT_SCORES, Codes.ZSET_ZIPLIST, Codes.ZSET_LISTPACK -> "zset";
      case Codes.HASH, Codes.HASH_ZIPMAP, Codes.HASH_ZIPLIST, Codes.HASH_LISTPACK -> "hash";
      case Codes.STREAM, Codes.STREAM_COUNTERS, Codes.STREAM_ACTIVE_TIMES -> "stream";
      case Codes.VALKEY_HASH_TTLS -> isValkey ? "hash" : null;
      case Codes.HASH_TTLS, Codes.HASH_LISTPACK_TTLS -> isValkey ? null : "hash";
      case Codes.STREAM_PRODUCERS, Codes.STREAM_NACKS -> isValkey ? null : "stream";
      default -> null;
    };
  }

  /** The code must have a {@linkplain #typeOf type}. */
  void read(int code) throws IOException {
    switch (code) {
      case Codes.STRING -> text();
      case Codes.LIST -> plain(items);
      case Codes.LIST_ZIPLIST -> packed(items, ZIPLIST);
      case Codes.LIST_OF_ZIPLISTS -> nodes(ZIPLIST);
      case Codes.LIST_OF_LISTPACKS -> nodes(LISTPACK);
      case Codes.SET -> plain(members);
      case Codes.SET_INTSET -> packed(members, INTSET);
      case Codes.SET_LISTPACK -> packed(members, LISTPACK);
      case Codes.ZSET, Codes.ZSET_TEXT_SCORES -> plainScores(code == Codes.ZSET);
      case Codes.ZSET_ZIPLIST -> packedScores(ZIPLIST);
      case Codes.ZSET_LISTPACK -> packedScores(LISTPACK);
      case Codes.HASH, Codes.HASH_TTLS, Codes.VALKEY_HASH_TTLS -> plainFields(code);
      case Codes.HASH_ZIPMAP -> packedFields(ZIPMAP, false);
      case Codes.HASH_ZIPLIST -> packedFields(ZIPLIST, false);
      case Codes.HASH_LISTPACK -> packedFields(LISTPACK, false);
      case Codes.HASH_LISTPACK_TTLS -> packedFields(LISTPACK, true);
      default -> new StreamReader(in, listener, code).read();
    }
    items.flush();
    members.flush();
    scores.flush();
    fields.flush();
  }

  private void text() throws IOException {
    RdbInput text = in.openString();
    for (boolean isFirst = true; isFirst || text.left() > 0; isFirst = false) {
      Bytes bytes = Bytes.wrap(text.bytes(Math.min(text.left(), PieceBatch.MAX_BYTES)));
      listener.piece(new Piece.Text(bytes, isFirst, text.left() == 0));
    }
  }

  private void plain(PieceBatch<Bytes> batch) throws IOException {
    for (long left = in.length(); left > 0; left--) {
      add(batch, in.string());
    }
  }

  private void packed(PieceBatch<Bytes> batch, Format format) throws IOException {
    for (PackedElements packed = new PackedElements(in, format); packed.hasNext(); ) {
      add(batch, packed.string());
    }
  }

  private void nodes(Format format) throws IOException {
    for (long left = in.length(); left > 0; left--) {
      long kind = format == ZIPLIST ? PACKED_VALUES : in.number();
      if (kind == ONE_VALUE) {
        add(items, in.string());
      } else {
        BadData.check(kind == PACKED_VALUES, "a node of a list has an unknown encoding");
        packed(items, format);
      }
    }
  }

  private static void add(PieceBatch<Bytes> batch, Bytes element) throws IOException {
    batch.add(element, element.length());
  }

  private void plainScores(boolean isBinary) throws IOException {
    for (long left = in.length(); left > 0; left--) {
      addScore(in.string(), isBinary ? Double.longBitsToDouble(in.littleEndian(8)) : textScore());
    }
  }

  private double textScore() throws IOException {
    int length = in.next();
    return switch (length) {
      case 253 -> Double.NaN;
      case 254 -> Double.POSITIVE_INFINITY;
      case 255 -> Double.NEGATIVE_INFINITY;
      default -> parseScore(Bytes.wrap(in.bytes(length)));
    };
  }

  private void packedScores(Format format) throws IOException {
    for (PackedElements packed = new PackedElements(in, format); packed.hasNext(); ) {
      addScore(packed.string(), parseScore(packed.string()));
    }
  }

  private static double parseScore(Bytes text) {
    try {
      return text.length() > 255
          ? Double.NaN
          : Double.parseDouble(text.utf8().replace("inf", "Infinity"));
    } catch (NumberFormatException _) {
      return Double.NaN;
    }
  }

  private void addScore(Bytes member, double score) throws IOException {
    BadData.check(!Double.isNaN(score), "a score is not a number");
    scores.add(new Piece.Score(member, score), member.length());
  }

  private void plainFields(int code) throws IOException {
    long earliest = code == Codes.HASH_TTLS ? in.littleEndian(8) : 0;
    for (long left = in.length(); left > 0; left--) {
      long later = code == Codes.HASH_TTLS ? in.length() : 0; // counts from 1; 0 is no TTL
      long expiresAt = later == 0 ? RdbKey.NEVER : earliest + later - 1;
      addField(
          in.string(),
          in.string(),
          code == Codes.VALKEY_HASH_TTLS ? in.littleEndian(8) : expiresAt);
    }
  }

  private void packedFields(Format format, boolean hasTtls) throws IOException {
    var _ = hasTtls ? in.littleEndian(8) : 0; // the earliest of them
    for (PackedElements packed = new PackedElements(in, format); packed.hasNext(); ) {
      Bytes name = packed.string();
      Bytes value = packed.string();
      long expiresAt = hasTtls ? packed.integer() : 0;
      addField(name, value, expiresAt == 0 ? RdbKey.NEVER : expiresAt);
    }
  }

  private void addField(Bytes name, Bytes value, long expiresAt) throws IOException {
    BadData.check(expiresAt >= RdbKey.NEVER, "the TTL of a field is out of range");
    fields.add(
        new Piece.Field(name, value, Math.min(expiresAt, Piece.Field.LATEST)),
        (long) name.length() + value.length());
  }
}
