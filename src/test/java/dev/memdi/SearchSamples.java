package dev.memdi;

import static dev.memdi.SampleClient.items;
import static dev.memdi.SampleClient.notation;
import static dev.memdi.SampleClient.truth;
import static dev.memdi.SampleClient.tuple;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.command.WireReply;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The search indexes in the samples since release 0.4.0. 0.5.0 adds the options of indexes, all
 * languages, small vector types, documents with several vectors, and a user with rules for search.
 */
final class SearchSamples {
  /** The default keyspace has an index for each language, with its name. */
  private static final String LANGUAGES =
      """
      arabic armenian basque catalan chinese danish dutch english finnish french german greek hindi
      hungarian indonesian irish italian lithuanian malay nepali norwegian portuguese romanian
      russian serbian spanish swedish tagalog tamil turkish yiddish
      """;

  private final SampleClient client;

  SearchSamples(SampleClient client) {
    this.client = client;
  }

  /** Returns the questions for the client's current keyspace, by the names of their answers. */
  Map<String, Supplier<String>> questions() {
    return Map.of(
        "search", this::teasAndShops,
        "indexes", () -> sorted(items(client.call("FT._LIST"))),
        "tunings", () -> sorted(items(info("points", "index_options"))),
        "filter and scores", () -> notation(search("books", "Haus", "SCORER DOCSCORE WITHSCORES")),
        "stems", this::stems,
        "small vectors", this::smallVectors,
        "several vectors", () -> nearest("texts", "v", floats(7, 1), "RETURN 1 d"));
  }

  String languages() {
    return LANGUAGES
        .lines()
        .flatMap(line -> Stream.of(line.split(" ")))
        .map(index -> entry(info(index, "index_definition"), "default_language"))
        .map(language -> language.map(SampleClient::notation).orElse("b'english'"))
        .toList()
        .toString();
  }

  /** The user has {@code +@read +ft.info -ft.cursor|del}. */
  String rights() {
    return Stream.of(
            "FT.SEARCH books *",
            "FT.INFO books",
            "FT.CURSOR READ books 1",
            "FT.CURSOR DEL books 1",
            "FT.ALIASADD b books",
            "GET n",
            "SET n 1")
        .map(command -> truth(client.call("ACL DRYRUN reader " + command).text().equals("OK")))
        .toList()
        .toString();
  }

  /** Asks for text and numbers, for vectors, and through an alias for tags and places. */
  private String teasAndShops() {
    return tuple(
        notation(search("teas", "roast @price:[0 9]", "SORTBY price")),
        nearest("teas", "taste", floats(4.2f, 1), "NOCONTENT"),
        keys(search("stores", "@city:{c1} @place:[8 50 60 km]", "")));
  }

  /** Each book names its language, and has another form of one of these words. */
  private String stems() {
    return List.of(
            booksWith("Haus", "german"),
            booksWith("cheval", "french"),
            booksWith("книга", "russian"),
            booksWith("绿茶", "chinese"))
        .toString();
  }

  private String booksWith(String word, String language) {
    return keys(search("books", raw(word.getBytes(UTF_8)), "LANGUAGE " + language));
  }

  /** Asks for the neighbours of (7, 1). The sample moved its INT8 by -100, and its UINT8 by 120. */
  private String smallVectors() {
    return List.of(
            points("FLOAT16", shorts(Float.floatToFloat16(7), Float.floatToFloat16(1))),
            points("BFLOAT16", shorts(bfloat16(7), bfloat16(1))),
            points("INT8", new byte[] {-93, -99}),
            points("UINT8", new byte[] {127, 121}))
        .toString();
  }

  private String points(String field, byte[] vector) {
    return nearest("points", field, vector, "RETURN 1 d");
  }

  private String nearest(String index, String field, byte[] vector, String options) {
    String query = "*=>[KNN 2 @%s $v AS d]".formatted(field);
    return notation(
        call(
            "SORTBY d DIALECT 2 " + options,
            "FT.SEARCH",
            index,
            query,
            "PARAMS",
            "2",
            "v",
            raw(vector)));
  }

  private WireReply search(String index, String query, String options) {
    return call("NOCONTENT " + options, "FT.SEARCH", index, query);
  }

  private WireReply call(String options, String... command) {
    return client.call(Stream.concat(Stream.of(command), Stream.of(options.split(" "))).toList());
  }

  private WireReply info(String index, String name) {
    return entry(client.call("FT.INFO " + index), name).orElseThrow();
  }

  private static Optional<WireReply> entry(WireReply pairs, String name) {
    return pairs.items().stream()
        .gather(Gatherers.windowFixed(2))
        .filter(pair -> pair.getFirst().text().equals(name))
        .map(List::getLast)
        .findFirst();
  }

  private static String keys(WireReply found) {
    return sorted(items(found).skip(1));
  }

  private static String sorted(Stream<String> items) {
    return items.sorted().toList().toString();
  }

  private static byte[] floats(float x, float y) {
    return ByteBuffer.allocate(8).order(LITTLE_ENDIAN).putFloat(x).putFloat(y).array();
  }

  private static byte[] shorts(short x, short y) {
    return ByteBuffer.allocate(4).order(LITTLE_ENDIAN).putShort(x).putShort(y).array();
  }

  private static short bfloat16(float value) {
    return (short) (Float.floatToIntBits(value) >> 16);
  }

  /** The connection sends one byte for each character. */
  private static String raw(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
