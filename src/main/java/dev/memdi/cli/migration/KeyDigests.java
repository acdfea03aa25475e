package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Digests;
import dev.memdi.command.hyperloglog.HyperLogLog;
import dev.memdi.command.stream.StreamPieces;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.DocumentException;
import dev.memdi.document.JsonText;
import dev.memdi.document.JsonValue;
import dev.memdi.rdb.ModuleType;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbException;
import dev.memdi.rdb.RdbKey;
import dev.memdi.rdb.RdbListener;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reduces each key to a digest that does not depend on its encoding. A field with a TTL gets its
 * own digest, since it may expire between two readings. The digest of a stream leaves out what
 * Redis does not replicate exactly: times, counters, and consumers without pending entries.
 */
final class KeyDigests implements RdbListener {
  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,19}");

  /** Rounds the bits of a double to the precision of a float. */
  private static final long ROUNDING = 1L << 29;

  /**
   * The digest of a key, a field or a library.
   *
   * @param id the hash of its whole name, which {@code label} may shorten
   * @param deadline {@link Long#MAX_VALUE} without a TTL
   */
  record Digest(long id, String label, long value, long deadline) {}

  private final KeyScope scope;
  private final boolean skipsUnsupported;
  private final Consumer<Digest> out;
  private final MessageDigest ordered = Digests.sha256();
  private final MessageDigest scratch = Digests.sha256();
  private RdbKey key = new RdbKey(0, Bytes.EMPTY, "", RdbKey.NEVER);
  private long unordered;
  private boolean hasContent;

  KeyDigests(KeyScope scope, boolean skipsUnsupported, Consumer<Digest> out) {
    this.skipsUnsupported = skipsUnsupported;
    this.scope = scope;
    this.out = out;
  }

  @Override
  public boolean wants(long database) {
    return scope.has(database);
  }

  @Override
  public void library(Bytes code) {
    Bytes head = Bytes.utf8(code.utf8().lines().findFirst().orElse(""));
    out.accept(new Digest(hash(head), "library '" + head + "'", hash(code), Long.MAX_VALUE));
  }

  @Override
  public void key(RdbKey next) {
    key = next;
    unordered = 0;
    hasContent = false;
  }

  @Override
  public void piece(Piece piece) {
    hasContent |= !(piece instanceof Piece.Fields);
    switch (piece) {
      case Piece.Text(var text, boolean isFirst, boolean isLast) ->
          ordered.update((isFirst && isLast ? HyperLogLog.canonical(text) : text).array());
      case Piece.ModuleValue(var type, var text) when type == ModuleType.JSON ->
          element(hashOfDocument(text));
      case Piece.ModuleValue(_, var bytes) -> ordered.update(bytes.array());
      case Piece.Items(var values) -> update(ordered, values);
      case Piece.Members(var members) -> members.forEach(this::element);
      // Adding 0.0 turns -0 into 0, as some of Redis' encodings do.
      case Piece.Scores(var scores) -> scores.forEach(it -> element(it.member(), it.score() + 0.0));
      case Piece.Fields(var fields) -> fields.forEach(this::field);
      case Piece.Entry(var id, var fields) -> element("entry", id, fields);
      case Piece.Counters counters -> element("last", counters.last());
      case Piece.Group group -> element("group", group.name(), group.lastDelivered());
      case Piece.Pending(var group, var all) ->
          all.forEach(it -> element("pending", group, it.id()));
      case Piece.Consumer it when it.name().equals(StreamPieces.UNOWNED) -> {} // only memdi has it
      case Piece.Consumer it ->
          it.owned().forEach(id -> element("owner", it.group(), it.name(), id));
    }
  }

  @Override
  public void unsupported(RdbKey skipped, RdbException why) throws RdbException {
    if (!skipsUnsupported) {
      throw why;
    }
  }

  private void field(Piece.Field field) {
    if (field.expiresAt() == RdbKey.NEVER) {
      hasContent = true;
      element(field.name(), field.value());
    } else {
      out.accept(
          new Digest(
              hash(key.database(), key.name(), field.name()),
              "field '%s' of %s"
                  .formatted(field.name(), ImportProblems.key(key.database(), key.name())),
              hash(field.value()),
              Math.min(deadline(field.expiresAt()), deadline(key.expiresAt()))));
    }
  }

  @Override
  public void endOfKey() {
    if (hasContent) {
      out.accept(
          new Digest(
              hash(key.database(), key.name()),
              ImportProblems.key(key.database(), key.name()),
              hash(key.type(), unordered, Bytes.wrap(ordered.digest())),
              deadline(key.expiresAt())));
    }
  }

  private long hashOfDocument(Bytes text) {
    try {
      return hashOfValue(JsonValue.of(JsonText.compact(text), DocumentBudget.UNLIMITED));
    } catch (DocumentException _) {
      return hash(text); // memdi can't have it, so the comparison names its key
    }
  }

  /** After the same command, Redis may order the members of an object differently. */
  private long hashOfValue(JsonValue value) {
    return switch (value.kind()) {
      case OBJECT, ARRAY -> {
        long sum = 0;
        int index = 0;
        for (JsonValue child = value.first(); child != null; child = child.next()) {
          sum += hash(value.isObject() ? child.name() : index++, hashOfValue(child));
        }
        yield hash(value.kind(), sum);
      }
      case INTEGER, NUMBER -> hashOfNumber(value.text().utf8());
      default -> hash(value.text());
    };
  }

  /** memdi keeps the text of a number. Redis prints it anew, perhaps with another last digit. */
  private static long hashOfNumber(String text) {
    if (INTEGER.matcher(text).matches() && new BigInteger(text).bitLength() < Long.SIZE) {
      return Long.parseLong(text);
    }
    double number = Double.parseDouble(text);
    return number == Math.rint(number) && Math.abs(number) < 0x1p63
        ? (long) number
        : (Double.doubleToLongBits(number) + ROUNDING / 2) & -ROUNDING;
  }

  private static long deadline(long expiresAt) {
    return expiresAt == RdbKey.NEVER ? Long.MAX_VALUE : Math.min(expiresAt, ExpiryHold.LATEST_HELD);
  }

  private void element(Object... parts) {
    unordered += hash(parts);
  }

  private long hash(Object... parts) {
    update(scratch, arguments(parts));
    return ByteBuffer.wrap(scratch.digest()).getLong();
  }

  private static void update(MessageDigest digest, List<Bytes> arguments) {
    for (Bytes argument : arguments) {
      digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(argument.length()).array());
      digest.update(argument.array());
    }
  }
}
