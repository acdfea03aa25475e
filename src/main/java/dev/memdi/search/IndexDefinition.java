package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What {@code FT.CREATE} defines.
 *
 * @param prefixes at least one; the empty prefix covers all keys
 * @param score the factor of each document's score
 * @param stopWords in lower case
 */
public record IndexDefinition(
    Bytes name,
    boolean isJson,
    List<Bytes> prefixes,
    double score,
    SortedSet<Bytes> stopWords,
    List<IndexField> fields) {

  /** Parses the arguments of {@code FT.CREATE}, from the index's name on. */
  public static IndexDefinition parse(List<Bytes> arguments) {
    return new DefinitionParser(arguments).create();
  }

  /** Applies the arguments of {@code FT.ALTER} that follow the index's name. */
  public IndexDefinition alter(List<Bytes> arguments) {
    return new DefinitionParser(arguments).alter(this);
  }

  /** The field with this name in queries. */
  public @Nullable IndexField field(Bytes name) {
    for (IndexField field : fields) {
      if (field.name().equals(name)) {
        return field;
      }
    }
    return null;
  }

  public boolean covers(Bytes key) {
    for (Bytes prefix : prefixes) {
      if (key.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  public boolean hasDefaultStopWords() {
    return stopWords.equals(TextTokenizer.STOP_WORDS);
  }

  /** The canonical arguments, from which {@link #parse} gives an equal definition. */
  public List<Bytes> arguments() {
    List<Bytes> words = new ArrayList<>();
    add(words, name, "ON", isJson ? "JSON" : "HASH", "PREFIX", prefixes.size());
    words.addAll(prefixes);
    add(words, "SCORE", score);
    if (!hasDefaultStopWords()) {
      add(words, "STOPWORDS", stopWords.size());
      words.addAll(stopWords);
    }
    add(words, "SCHEMA");
    for (IndexField field : fields) {
      add(words, field.identifier(), "AS", field.name(), field.type());
      if (field.type() == IndexField.Type.TEXT) {
        add(words, "WEIGHT", field.weight());
      } else if (field.type() == IndexField.Type.VECTOR) {
        addVector(words, field.vector());
      } else if (!field.separator().isEmpty()) {
        add(words, "SEPARATOR", field.separator());
      }
      add(words, field.flags().toArray());
    }
    return words;
  }

  private static void addVector(List<Bytes> words, VectorOptions vector) {
    boolean isGraph = vector.algorithm() == VectorOptions.Algorithm.HNSW;
    add(words, vector.algorithm(), isGraph ? 14 : 6, "TYPE", vector.type());
    add(words, "DIM", vector.dimensions(), "DISTANCE_METRIC", vector.metric());
    if (isGraph) {
      add(words, "M", vector.m(), "EF_CONSTRUCTION", vector.efConstruction());
      add(words, "EF_RUNTIME", vector.efRuntime(), "EPSILON", vector.epsilon());
    }
  }

  private static void add(List<Bytes> words, Object... values) {
    for (Object value : values) {
      words.add(value instanceof Bytes bytes ? bytes : Bytes.utf8(value.toString()));
    }
  }
}
