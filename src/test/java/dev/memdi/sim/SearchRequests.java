package dev.memdi.sim;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.memory.Accounts;
import dev.memdi.routing.search.GatherRules;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.routing.search.SearchClaim;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.SearchOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The commands of simulated clients that write and search documents. */
final class SearchRequests {
  static final Duration TIMEOUT = Duration.ofSeconds(4);

  /** Definitions, sessions and documents are too large for a scenario's tiny snapshots. */
  static final String SETTINGS =
      "memdi.raft { snapshot { log-entries = 40, chunk-bytes = 5000 }, batch-bytes = 4000, window-bytes = 16000 }\n";

  private static final String VECTOR = " 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

  /** The indexes that {@link ModelQuery} searches. */
  static final List<String> INDEXES =
      List.of(
          "FT.CREATE hashes ON HASH PREFIX 2 a: b: SCHEMA tag TAG INDEXMISSING n NUMERIC text TEXT"
              + " v VECTOR HNSW"
              + VECTOR,
          "FT.CREATE json ON JSON PREFIX 2 a: b: SCHEMA $.tag AS tag TAG INDEXMISSING"
              + " $.n AS n NUMERIC SORTABLE $.text AS text TEXT $.v AS v VECTOR FLAT"
              + VECTOR);

  static final String NEW_HASH = "HSET @ tag t%,t% n ? text w%,w%,w% v <?,?>";
  static final String NEW_JSON = "JSON.SET @ $ {'tag':'t%','n':?,'text':'w%,w%','v':[?,?]}";

  private static final Pattern PLACEHOLDER = Pattern.compile("[?%@]");

  private SearchRequests() {}

  /** Replaces {@code ?} by a digit, {@code %} by one below 3, and {@code @} by a key. */
  static String fill(String template, RandomGenerator random) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(found ->
            switch (found.group()) {
              case "@" -> "aabbx".charAt(random.nextInt(5)) + ":" + random.nextInt(10);
              case "%" -> "" + random.nextInt(3);
              default -> "" + random.nextInt(10);
            });
  }

  /** Splits at spaces. A word like {@code <1,2>} becomes a vector, and quotes become double. */
  static List<Bytes> words(String line) {
    return Stream.of(line.replace('\'', '"').split(" "))
        .map(word -> word.startsWith("<") ? vector(word) : Bytes.utf8(word))
        .toList();
  }

  private static Bytes vector(String word) {
    ByteBuffer floats = ByteBuffer.allocate(2 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return Bytes.wrap(floats.putFloat(word.charAt(1) - '0').putFloat(word.charAt(3) - '0').array());
  }

  /** One command, or a transaction of several with semicolons between them. */
  static Operation operation(String commands) {
    List<Step> steps =
        Stream.of(commands.split("; "))
            .map(one ->
                one.startsWith("FT.")
                    ? IndexCommand.step(words(one))
                    : CommandSteps.step(words(one), 0, 1, 1, ClusterView.Node.LATEST))
            .toList();
    return steps.size() == 1
        ? CommandSteps.operation(steps.getFirst())
        : new Operation.Exec(new Operation.Steps(List.of(), steps), false);
  }

  static IndexReads.Options options(Cluster.Life life, GatherRules rules) {
    return new IndexReads.Options(
        TIMEOUT,
        1 << 20,
        16 << 20,
        Accounts.replies(16 << 20, Runnable::run),
        new SearchClaim(Accounts.ample()),
        () -> false,
        new SimClock(life.machine()),
        task -> life.machine().schedule(Duration.ZERO, task),
        life.machine()::schedule,
        rules);
  }

  /** The reads of one command, for a user who may read all keys. */
  static IndexReads reads(Cluster.Life life, GatherRules rules) {
    return new IndexReads(life.routers().byDefault(), _ -> {}, false, options(life, rules));
  }

  static SearchOptions parse(String query, String options) {
    return SearchOptions.parse(
        Stream.concat(Stream.of(Bytes.utf8(query)), words(options).stream()).toList(), 1);
  }

  static CompletableFuture<IndexAnswer.Hits> search(
      IndexReads reads, String index, String query, String options) {
    SearchOptions parsed = parse(query, options);
    return reads.search(Bytes.utf8(index), parsed.search(), parsed.offset());
  }

  static CompletableFuture<IndexAnswer.Hits> search(IndexReads reads, ModelQuery query) {
    return search(reads, query.index(), query.filter().text(), query.allOptions());
  }
}
