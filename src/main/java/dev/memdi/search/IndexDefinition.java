package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code FT.CREATE} defines.
 *
 * @param prefixes at least one; the empty prefix covers all keys
 * @param filter the expression that a document must satisfy
 * @param stopWords in lower case
 */
public record IndexDefinition(
    Bytes name,
    boolean isJson,
    List<Bytes> prefixes,
    Optional<Bytes> filter,
    DocumentDefaults defaults,
    Set<Tuning> tunings,
    SortedSet<Bytes> stopWords,
    List<IndexField> fields) {
  /**
   * The options that save memory in Redis, at the cost of some queries. They have no effect here.
   */
  public enum Tuning {
    NOFREQS,
    NOFIELDS,
    NOOFFSETS,
    NOHL,
    MAXTEXTFIELDS
  }

  /** Parses the arguments of {@code FT.CREATE}, from the index's name on. */
  public static IndexDefinition parse(List<Bytes> arguments) {
    return new DefinitionParser(arguments).create();
  }

  /** Applies the arguments of {@code FT.ALTER} that follow the index's name. */
  public IndexDefinition alter(List<Bytes> arguments) {
    return new DefinitionParser(arguments).alter(this);
  }

  /**
   * Whether the arguments of a definition or of its change may have an option that memdi 0.4 can't
   * parse. A prefix with such a name counts too.
   */
  public static boolean mayHaveNewOptions(List<Bytes> arguments) {
    List<String> words = arguments.stream().map(SearchArguments::keywordOf).toList();
    Set<String> options = new TreeSet<>(List.of("FILTER", "LANGUAGE_FIELD", "SCORE_FIELD"));
    Stream.of(Tuning.values()).map(Tuning::name).forEach(options::add);
    int schema = words.lastIndexOf("SCHEMA");
    for (int at = 0; at + 1 < words.size(); at++) {
      String next = words.get(at + 1);
      boolean isNew =
          switch (words.get(at)) {
            case "LANGUAGE" -> at < schema && !next.equals("ENGLISH");
            case "VECTOR" -> next.equals("SVS-VAMANA");
            case "TYPE" -> List.of("FLOAT16", "BFLOAT16", "INT8", "UINT8").contains(next);
            default -> at < schema && options.contains(words.get(at));
          };
      if (isNew) {
        return true;
      }
    }
    return false;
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

  public boolean hasDefaultStopWords() {
    return stopWords.equals(TextTokenizer.STOP_WORDS);
  }

  /** The canonical arguments, from which {@link #parse} gives an equal definition. */
  public List<Bytes> arguments() {
    List<Bytes> words = new ArrayList<>();
    add(words, name, "ON", isJson ? "JSON" : "HASH", "PREFIX", prefixes.size());
    words.addAll(prefixes);
    filter.ifPresent(expression -> add(words, "FILTER", expression));
    add(words, "SCORE", defaults.score());
    defaults.scoreField().ifPresent(field -> add(words, "SCORE_FIELD", field));
    if (defaults.language() != Language.ENGLISH) {
      add(words, "LANGUAGE", defaults.language());
    }
    defaults.languageField().ifPresent(field -> add(words, "LANGUAGE_FIELD", field));
    add(words, tunings.toArray());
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
