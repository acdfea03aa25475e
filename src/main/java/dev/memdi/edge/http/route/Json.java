package dev.memdi.edge.http.route;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.memdi.api.Bytes;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.DecodeBudget;
import dev.memdi.config.Limits;
import dev.memdi.memory.MemoryAccount;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes JSON. Bytes that are valid UTF-8 become a text field. Other bytes become base64
 * in a field whose name has the suffix {@code Base64}.
 */
public final class Json {
  public static final String BASE64 = "Base64";

  /** The tree of a smaller body can't take much memory. */
  private static final int MAX_UNCOUNTED_BYTES = 4096;

  /** The parser's buffer, its builder, the string and its encoding, in sizes of the body. */
  private static final int COPIES_OF_WIDE_TEXT = 10;

  /** What an object, an array or the name of a field counts. */
  private static final int STRUCTURE_BYTES = 128;

  /** Shorter strings are decoded with any limit, since not all of them are values. */
  private static final int MIN_STRING_LIMIT = 1 << 20;

  /** Sets no limit on strings, since the size of the whole body is limited before. */
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(16)
                          .maxStringLength(Integer.MAX_VALUE)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private Json() {}

  /** Writes a part of a document. */
  public interface Writing {
    void to(JsonGenerator json) throws IOException;
  }

  /** Writes an object with these fields. */
  public static Writing object(Writing fields) {
    return json -> {
      json.writeStartObject();
      fields.to(json);
      json.writeEndObject();
    };
  }

  public static byte[] write(Writing writing) {
    ByteArrayBuilder bytes = new ByteArrayBuilder(256); // it grows without a copy
    write(writing, bytes);
    return bytes.toByteArray();
  }

  /** Writes to a stream in memory, and closes it. */
  public static void write(Writing writing, OutputStream out) {
    try (JsonGenerator json = MAPPER.createGenerator(out)) {
      writing.to(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // can't happen: memory takes any bytes
    }
  }

  /**
   * Writes a response body. It ends with a newline, so that a shell's prompt starts on its own
   * line.
   */
  public static byte[] document(Writing writing) {
    return write(json -> {
      writing.to(json);
      json.writeRaw('\n');
    });
  }

  public static void writeBytes(JsonGenerator json, String name, Bytes bytes) throws IOException {
    if (Utf8.isText(bytes)) {
      json.writeFieldName(name);
      json.writeUTF8String(bytes.array(), 0, bytes.length());
    } else {
      json.writeBinaryField(name + BASE64, bytes.array());
    }
  }

  /**
   * Writes the field {@code revision}. JavaScript rounds numbers from 2^53 on, so such a revision
   * is also written as a string, in {@code revisionText}.
   */
  public static void writeRevision(JsonGenerator json, long revision) throws IOException {
    json.writeNumberField("revision", revision);
    if (revision >= 1L << 53) {
      json.writeStringField("revisionText", Long.toString(revision));
    }
  }

  /** Writes the fields {@code value} and {@code revision}. */
  public static void writeValue(JsonGenerator json, Bytes value, Revision revision)
      throws IOException {
    writeBytes(json, "value", value);
    writeRevision(json, revision.index());
  }

  /** Writes the field {@code ttlMillis}, if there is a TTL. */
  public static void writeTtl(JsonGenerator json, Optional<Duration> ttl) throws IOException {
    if (ttl.isPresent()) {
      json.writeNumberField("ttlMillis", ttl.get().toMillis());
    }
  }

  /** Writes a list of text and, if some of the bytes are not text, a base64 list of those. */
  public static void writeStrings(JsonGenerator json, String name, List<Bytes> strings)
      throws IOException {
    List<String> others = new ArrayList<>();
    json.writeArrayFieldStart(name);
    for (Bytes bytes : strings) {
      if (Utf8.isText(bytes)) {
        json.writeUTF8String(bytes.array(), 0, bytes.length());
      } else {
        others.add(base64(bytes));
      }
    }
    json.writeEndArray();
    if (!others.isEmpty()) {
      json.writeArrayFieldStart(name + BASE64);
      for (String other : others) {
        json.writeString(other);
      }
      json.writeEndArray();
    }
  }

  public static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.array());
  }

  /**
   * Refuses a body whose text would not fit into that much heap. One character beyond Latin-1
   * doubles the size of each copy of its string.
   */
  static void checkHeap(Bytes body, long freeMemory, MemoryAccount account) {
    long needed = (long) COPIES_OF_WIDE_TEXT * body.length();
    if (needed > freeMemory && mayHaveWideText(body)) {
      throw new Rejection(Problem.of(account.lackOfMemory(needed, freeMemory)));
    }
  }

  private static boolean mayHaveWideText(Bytes body) {
    for (int i = 0; i < body.length() - 1; i++) {
      if ((body.at(i) & 0x80) != 0 || (body.at(i) == '\\' && body.at(i + 1) == 'u')) {
        return true;
      }
    }
    return false;
  }

  /** Parses a body that must be a JSON object. */
  public static JsonFields read(Bytes body, DecodeBudget budget, Limits limits) {
    JsonNode node;
    try {
      if (body.length() > MAX_UNCOUNTED_BYTES) {
        charge(body, budget, limits);
      }
      node = MAPPER.readTree(body.array());
    } catch (JsonProcessingException e) {
      String place =
          e.getLocation() == null
              ? ""
              : " (line %d, column %d)"
                  .formatted(e.getLocation().getLineNr(), e.getLocation().getColumnNr());
      throw Rejection.invalid("the body is not JSON: " + e.getOriginalMessage() + place);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // can't happen: the body is in memory
    }
    return JsonFields.of(node, "the body");
  }

  /** Counts the nodes of the tree before it is built, and refuses a string that no value can be. */
  private static void charge(Bytes body, DecodeBudget budget, Limits limits) throws IOException {
    long longest = Math.max(MIN_STRING_LIMIT, limits.value() * 4L / 3 + 4); // in base64
    try (JsonParser parser = MAPPER.createParser(body.array())) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.VALUE_STRING
            && body.length() > longest
            && length(body, parser.currentTokenLocation().getByteOffset()) > longest) {
          throw new Rejection(BodyLimit.ofValue(limits.value()).exceeded());
        }
        if (!token.isStructEnd()) {
          budget.charge(token.isScalarValue() ? DecodeBudget.STRING : STRUCTURE_BYTES);
        }
      }
    }
  }

  /**
   * The length of the string at {@code quote}, with one byte for each escape. The parser would need
   * two bytes of heap for each. A body that is not UTF-8 has no offsets, which counts as 0.
   */
  private static int length(Bytes body, long quote) {
    byte[] json = body.array();
    int length = 0;
    for (int at = (int) quote + 1; quote >= 0 && at < json.length && json[at] != '"'; length++) {
      at += json[at] != '\\' ? 1 : at + 1 < json.length && json[at + 1] == 'u' ? 6 : 2;
    }
    return length;
  }
}
