package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.edge.resp.ExampleRequests.Example;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A command that the clients of a {@link Crowd} send, at any size. */
sealed interface CrowdCall {
  /** Stands for {@code /watch} of HTTP. */
  String WATCH_CHANGES = "CHANGES";

  /** Stands for a scan with values in HTTP, gRPC and the Java client. */
  String SCAN_VALUES = "PAGE";

  /** Returns the commands that create the data that the call reads, under that key or prefix. */
  List<List<String>> preparation(String data, int bytes);

  /** Returns the words for each number of a client. All clients share the large arrays. */
  IntFunction<List<byte[]>> words(String data, int bytes);

  /** Returns whether a client makes the call once, and then only reads messages. */
  boolean listens();

  /** The data that a call needs. Its command is repeated for each element. */
  enum Data {
    NONE(""),
    STRING("SET <data> <value>"),
    EIGHT_STRINGS("SET <data>:<number> <value>"),
    STRINGS("SET <data>:<number> <value>"),
    KEYS("SET <data>:<number> 1"),
    HASH("HSET <data> <number> <value>"),
    SET("SADD <data> <member>"),
    LIST("RPUSH <data> <value>"),
    SORTED_SET("ZADD <data> <number> <member>"),
    STREAM("XADD <data> * field <value>"),
    DOCUMENT("JSON.SET <data> $ <json>"),
    INDEX("HSET <data>:<number> t tea v AAAABBBB body <value>");

    private final String command;

    Data(String command) {
      this.command = command;
    }

    private int elements(int bytes) {
      return switch (this) {
        case NONE -> 0;
        case STRING, DOCUMENT -> 1;
        case EIGHT_STRINGS -> 8;
        case KEYS -> Math.clamp(bytes / 40, 1, 100_000);
        case INDEX -> 100;
        case STRINGS -> Math.clamp(bytes / 100, 1, 1000);
        case HASH, SET, LIST, SORTED_SET, STREAM -> Math.clamp(bytes / 100, 1, 2000);
      };
    }
  }

  /**
   * A command with placeholders: {@code <value>} and {@code <json>} have the whole size, and {@code
   * <half>} half of it. {@code <data>} is the prepared key or index, {@code <key>} one of ten keys,
   * and {@code <own>} a key of that client alone.
   */
  record Template(Data needs, String text) implements CrowdCall {
    private static final String CREATE_INDEX =
        "FT.CREATE %s PREFIX 1 %<s: SCHEMA t TEXT v VECTOR FLAT 6 TYPE FLOAT32 DIM 2"
            + " DISTANCE_METRIC L2";

    @Override
    public List<List<String>> preparation(String data, int bytes) {
      List<List<String>> commands = new ArrayList<>();
      if (needs == Data.INDEX) {
        commands.add(List.of(CREATE_INDEX.formatted(data).split(" ")));
      }
      int elements = needs.elements(bytes);
      String value = elements == 0 ? "" : new String(letters(bytes / elements), ISO_8859_1);
      for (int i = 0; i < elements; i++) {
        List<String> words = new ArrayList<>();
        for (String word : needs.command.split(" ", -1)) {
          words.add(
              switch (word) {
                case "<value>" -> value;
                case "<member>" -> i + value;
                case "<json>" -> '"' + value.substring(2) + '"';
                default -> word.replace("<data>", data).replace("<number>", "" + i);
              });
        }
        commands.add(words);
      }
      return commands;
    }

    @Override
    public IntFunction<List<byte[]>> words(String data, int bytes) {
      byte[] value = letters(text.contains("<half>") ? bytes / 2 : bytes);
      if (text.contains("<json>")) {
        value[0] = '"';
        value[value.length - 1] = '"';
      }
      List<String> words = List.of(text.split(" "));
      return client ->
          words.stream()
              .map(word ->
                  word.matches("<(value|half|json)>")
                      ? value
                      : word.replace("<data>", data)
                          .replace("<key>", data + ".key" + client % 10)
                          .replace("<own>", data + ".own" + client)
                          .getBytes(ISO_8859_1))
              .toList();
    }

    @Override
    public boolean listens() {
      return text.startsWith("SUBSCRIBE") || text.equals(WATCH_CHANGES);
    }

    /** Returns letters that a log can hardly compress. */
    private static byte[] letters(int length) {
      byte[] letters = new byte[length];
      new Random(length).nextBytes(letters);
      IntStream.range(0, length).forEach(i -> letters[i] = (byte) ('?' + (letters[i] & 63)));
      IntStream.range(0, length).filter(i -> letters[i] == '\\').forEach(i -> letters[i] = '0');
      return letters;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** A row of the command table, with its most arguments or with its longest one. */
  record Row(Example example, boolean most) implements CrowdCall {
    @Override
    public List<List<String>> preparation(String data, int bytes) {
      return List.of();
    }

    @Override
    public IntFunction<List<byte[]>> words(String data, int bytes) {
      List<String> words = example.words();
      if (example.hasArguments()) {
        words =
            most
                ? example.most(bytes / HeavyCommands.ARGUMENT_BYTES)
                : example.longest(bytes, bytes);
      }
      List<byte[]> shared = words.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
      return _ -> shared;
    }

    @Override
    public boolean listens() {
      return example.command().name().matches("[ps]?(un)?subscribe|monitor");
    }

    @Override
    public String toString() {
      String size = most ? " with most arguments" : " with a long argument";
      return example.command().name() + (example.hasArguments() ? size : "");
    }
  }
}
