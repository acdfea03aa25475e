package dev.memdi.search;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexField.Flag;
import dev.memdi.search.VectorOptions.Algorithm;
import dev.memdi.search.VectorOptions.ElementType;
import dev.memdi.search.VectorOptions.Metric;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Parses {@code FT.CREATE} and {@code FT.ALTER}. Definitions are stored as arguments, so later
 * releases must accept all that this one does.
 */
final class DefinitionParser {
  private static final int MAX_FIELDS = 1024;
  private static final int MAX_LIST_SIZE = 4096;
  private static final int MAX_NAME_BYTES = 1024;
  private static final int MAX_BYTES = 256 << 10;
  private static final int MAX_M = 512;
  private static final int MAX_EF_CONSTRUCTION = 4096;
  private static final String VAMANA = "SVS-VAMANA";
  private static final List<String> VAMANA_TUNINGS =
      List.of(
          "COMPRESSION",
          "CONSTRUCTION_WINDOW_SIZE",
          "GRAPH_MAX_DEGREE",
          "REDUCE",
          "SEARCH_WINDOW_SIZE",
          "TRAINING_THRESHOLD");

  private final SearchArguments in;

  DefinitionParser(List<Bytes> arguments) {
    this.in = new SearchArguments(arguments);
  }

  IndexDefinition create() {
    Bytes name = name("the index name");
    boolean isJson = false;
    List<Bytes> prefixes = List.of();
    Optional<Bytes> filter = Optional.empty();
    double score = 1;
    Language language = Language.ENGLISH;
    Optional<Bytes> languageField = Optional.empty();
    Optional<Bytes> scoreField = Optional.empty();
    Set<IndexDefinition.Tuning> tunings = EnumSet.noneOf(IndexDefinition.Tuning.class);
    SortedSet<Bytes> stopWords = TextTokenizer.STOP_WORDS;
    while (!in.accept("SCHEMA")) {
      if (!in.hasNext()) {
        throw new SearchException("No schema found");
      }
      String option = in.keyword("FT.CREATE");
      switch (option) {
        case "ON" -> isJson = choice(option, "HASH", "JSON").equals("JSON");
        case "PREFIX" -> prefixes = list(option);
        case "FILTER" -> filter = Optional.of(name(option));
        case "SCORE" -> score = in.number(option);
        case "SCORE_FIELD" -> scoreField = Optional.of(name(option));
        case "LANGUAGE" -> language = Language.named(in.next(option));
        case "LANGUAGE_FIELD" -> languageField = Optional.of(name(option));
        case "STOPWORDS" ->
            stopWords = new TreeSet<>(list(option).stream().map(TextTokenizer::lowerCase).toList());
        default ->
            tunings.add(
                Optional.ofNullable(find(option, IndexDefinition.Tuning.values()))
                    .orElseThrow(() -> SearchException.unsupported("FT.CREATE option " + option)));
      }
    }
    if (score > 1) {
      throw SearchArguments.bad("SCORE", "expected a number from 0 to 1");
    }
    prefixes = prefixes.isEmpty() ? List.of(Bytes.EMPTY) : prefixes;
    stopWords = Collections.unmodifiableSortedSet(stopWords);
    if (isJson) {
      languageField.ifPresent(DocumentReader::path);
      scoreField.ifPresent(DocumentReader::path);
    }
    var defaults = new DocumentDefaults(language, languageField, score, scoreField);
    tunings = Collections.unmodifiableSet(tunings);
    return addFields(
        new IndexDefinition(
            name, isJson, prefixes, filter, defaults, tunings, stopWords, List.of()));
  }

  IndexDefinition alter(IndexDefinition old) {
    choice("FT.ALTER", "SCHEMA");
    choice("FT.ALTER SCHEMA", "ADD");
    return addFields(old);
  }

  private IndexDefinition addFields(IndexDefinition old) {
    if (!in.hasNext()) {
      throw new SearchException("Fields arguments are missing");
    }
    List<IndexField> fields = new ArrayList<>(old.fields());
    Set<Bytes> names = new TreeSet<>(fields.stream().map(IndexField::name).toList());
    while (in.hasNext()) {
      IndexField field = field(fields.size(), old.isJson());
      if (!names.add(field.name())) {
        throw new SearchException(
            "Duplicate field in schema - " + SearchException.show(field.name()));
      } else if (fields.size() == MAX_FIELDS) {
        throw new SearchException("Schema is limited to " + MAX_FIELDS + " fields");
      }
      fields.add(field);
    }
    fields = List.copyOf(fields);
    IndexDefinition definition =
        new IndexDefinition(
            old.name(),
            old.isJson(),
            old.prefixes(),
            old.filter(),
            old.defaults(),
            old.tunings(),
            old.stopWords(),
            fields);
    checkSize(definition.arguments());
    return definition;
  }

  private IndexField field(int position, boolean isJson) {
    boolean isCalledAs = in.peek(0).equals("AS");
    Bytes identifier = name("a field");
    Bytes name = in.accept("AS") ? name("AS") : identifier;
    if (isCalledAs && find(SearchArguments.keywordOf(name), IndexField.Type.values()) != null) {
      throw SearchArguments.bad("AS", "a field called AS can't have a type as its alias");
    }
    IndexField.Type type =
        oneOf(in, "Field `" + SearchException.show(name) + "` of type", IndexField.Type.values());
    if (isJson) {
      DocumentReader.path(identifier);
    }
    VectorOptions vector = type == IndexField.Type.VECTOR ? vector() : null;
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    double weight = 1;
    Bytes separator = type == IndexField.Type.TAG && !isJson ? Bytes.utf8(",") : Bytes.EMPTY;
    // The canonical "identifier AS name TYPE" starts a field, even one that is called WEIGHT.
    while (!in.peek(1).equals("AS") || find(in.peek(3), IndexField.Type.values()) == null) {
      Flag flag = find(in.peek(0), Flag.values());
      if (flag != null && allows(type, flag) && in.accept(flag.name())) {
        flags.add(flag);
      } else if (type == IndexField.Type.TEXT && in.accept("WEIGHT")) {
        weight = in.number("WEIGHT");
      } else if (type == IndexField.Type.TEXT && in.accept("PHONETIC")) {
        throw SearchException.unsupported("PHONETIC");
      } else if (type == IndexField.Type.TAG && in.accept("SEPARATOR")) {
        separator = in.next("SEPARATOR");
        if (separator.length() > 1 || (separator.isEmpty() && !isJson)) {
          throw SearchArguments.bad("SEPARATOR", "expected a single character");
        }
      } else {
        break;
      }
    }
    flags = Collections.unmodifiableSet(flags);
    return new IndexField(position, identifier, name, type, flags, weight, separator, vector);
  }

  private static boolean allows(IndexField.Type type, Flag flag) {
    return switch (flag) {
      case CASESENSITIVE -> type == IndexField.Type.TAG;
      case NOSTEM -> type == IndexField.Type.TEXT;
      case WITHSUFFIXTRIE, INDEXEMPTY ->
          type == IndexField.Type.TAG || type == IndexField.Type.TEXT;
      case SORTABLE, UNF, NOINDEX -> type != IndexField.Type.VECTOR;
      case INDEXMISSING -> true;
    };
  }

  private VectorOptions vector() {
    boolean isVamana = in.accept(VAMANA); // another graph, which gives no other kind of result
    Algorithm algorithm = isVamana ? Algorithm.HNSW : oneOf(in, "VECTOR", Algorithm.values());
    SearchArguments options = new SearchArguments(list(isVamana ? VAMANA : algorithm.name()));
    ElementType type = null;
    Metric metric = null;
    int dimensions = 0;
    int m = 16;
    int efConstruction = 200;
    int efRuntime = 10;
    double epsilon = 0.01;
    while (options.hasNext()) {
      String option = options.keyword("VECTOR");
      if (algorithm == Algorithm.FLAT
          && List.of("M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON").contains(option)) {
        throw SearchArguments.bad("FLAT", option + " needs HNSW");
      } else if (isVamana && VAMANA_TUNINGS.contains(option)) {
        options.next(option);
        continue;
      }
      switch (option) {
        case "TYPE" -> type = oneOf(options, option, ElementType.values());
        case "DISTANCE_METRIC" -> metric = oneOf(options, option, Metric.values());
        case "DIM" -> dimensions = options.integer(option, 1, VectorOptions.MAX_DIMENSIONS);
        case "M" -> m = options.integer(option, 1, MAX_M);
        case "EF_CONSTRUCTION" -> efConstruction = options.integer(option, 1, MAX_EF_CONSTRUCTION);
        case "EF_RUNTIME" -> efRuntime = options.integer(option, 1, Integer.MAX_VALUE);
        case "EPSILON" -> epsilon = options.number(option);
        // These only tell Redis how much memory to allocate ahead.
        case "INITIAL_CAP", "BLOCK_SIZE" -> options.integer(option, 0, Integer.MAX_VALUE);
        default -> throw SearchException.unsupported("Vector attribute " + option);
      }
    }
    if (type == null || metric == null || dimensions == 0) {
      throw SearchArguments.bad("VECTOR", "TYPE, DIM and DISTANCE_METRIC are mandatory");
    }
    return new VectorOptions(
        algorithm, type, dimensions, metric, m, efConstruction, efRuntime, epsilon);
  }

  private Bytes name(String what) {
    Bytes name = in.next(what);
    if (name.isEmpty() || name.length() > MAX_NAME_BYTES) {
      throw SearchArguments.bad(what, "expected 1 to " + MAX_NAME_BYTES + " bytes");
    }
    return name;
  }

  private List<Bytes> list(String what) {
    List<Bytes> list = in.counted(what);
    if (list.size() > MAX_LIST_SIZE) {
      throw SearchArguments.bad(what, "expected at most " + MAX_LIST_SIZE + " arguments");
    }
    checkSize(list);
    return list;
  }

  private static void checkSize(List<Bytes> words) {
    if (words.stream().mapToLong(Bytes::length).sum() > MAX_BYTES) {
      throw new SearchException("An index definition is limited to " + MAX_BYTES + " bytes");
    }
  }

  private String choice(String what, String... choices) {
    return oneOf(in, what, choices);
  }

  private static <T> T oneOf(SearchArguments in, String what, T[] choices) {
    String word = in.keyword(what);
    T choice = find(word, choices);
    if (choice == null) {
      String refusal = SearchException.unsupported(what + " " + word).getMessage();
      throw new SearchException(refusal + ": use one of " + Arrays.toString(choices));
    }
    return choice;
  }

  private static <T> @Nullable T find(String word, T[] choices) {
    return Arrays.stream(choices).filter(c -> c.toString().equals(word)).findFirst().orElse(null);
  }
}
