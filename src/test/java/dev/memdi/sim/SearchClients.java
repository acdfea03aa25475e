package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.CommandException;
import dev.memdi.routing.search.GatherRules;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Clients that change documents in many ways, and search them. {@link SearchModel} judges. */
final class SearchClients extends LoopingClients {
  private static final List<String> WRITES =
      List.of(
          SearchRequests.NEW_HASH,
          SearchRequests.NEW_HASH,
          SearchRequests.NEW_JSON,
          SearchRequests.NEW_JSON,
          SearchRequests.NEW_HASH + "; DEL @; " + SearchRequests.NEW_JSON,
          "HSET @ tag t% text w%",
          "HSET @ unindexed ?",
          "HSET @ n bad",
          "HDEL @ n v",
          "HPEXPIRE @ 1?? FIELDS 2 tag n",
          "HPEXPIRE @ 2?? FIELDS 5 tag n text v unindexed",
          "JSON.MERGE @ $ {'tag':null,'n':?}",
          "JSON.SET @ $.n 'bad'",
          "JSON.SET @ $.v[0] ?",
          "PEXPIRE @ 1??",
          "PEXPIRE @ 9???",
          "RENAME @ @",
          "COPY @ @ REPLACE",
          "COPY @ @ DB 1 REPLACE",
          "MOVE @ %",
          "SET @ text PX 1??",
          "EVAL redis.call('HSET',KEYS[1],'n',?) 1 @");

  /** The index {@code twin} comes and goes. While it exists, it equals {@code hashes}. */
  private static final List<String> INDEX_CHANGES =
      List.of(
          SearchRequests.INDEXES.getFirst().replace("hashes", "twin"),
          SearchRequests.INDEXES.getFirst().replace("hashes", "twin"),
          "FT.ALTER twin SCHEMA ADD f??? TAG",
          "FT.ALIASUPDATE alias% hashes",
          "FT.DROPINDEX twin");

  private static final Pattern OUTAGE =
      Pattern.compile("CLUSTERDOWN .*|Timeout limit was reached.*");

  /** An index fails if its engine fails a read, and is built again after a delay. */
  private static final Pattern ENGINE_FAULT =
      Pattern.compile("The index .* has failed .*EngineException: planted .*");

  private static final Duration MAX_REBUILD_DELAY = Duration.ofSeconds(70);

  private final SearchModel model;
  private final List<String> outages = new ArrayList<>();
  private int pages;

  SearchClients(World world, Cluster cluster) {
    this(world, cluster, new SearchModel(cluster));
  }

  SearchClients(World world, Cluster cluster, SearchModel model) {
    super(world, cluster);
    this.model = model;
  }

  @Override
  public void play() {
    SearchRequests.INDEXES.forEach(create -> call(SearchRequests.operation(create)));
    for (int client = 0; client < 2; client++) {
      loop(60, next -> write(any(WRITES), next));
      loop(150, next -> write(any(WRITES), () -> atAnyNode(life -> search(life, next))));
    }
    loop(150, next -> atAnyNode(life -> search(life, next)));
    loop(1_000, next -> write(any(INDEX_CHANGES), next));
  }

  private void write(String template, Runnable next) {
    send(SearchRequests.operation(SearchRequests.fill(template, random)), _ -> next.run());
  }

  private void search(Cluster.Life life, Runnable next) {
    ModelQuery query = ModelQuery.draw(random);
    search(life, !query.isJson() && random.nextInt(4) == 0 ? "twin" : query.index(), query, next);
  }

  private void search(Cluster.Life life, String index, ModelQuery query, Runnable next) {
    Consumer<IndexAnswer.Hits> check = model.begin(query);
    IndexReads reads = SearchRequests.reads(life, GatherRules.SOUND);
    var answer = SearchRequests.search(reads, index, query.filter().text(), query.allOptions());
    world.schedule(
        SearchRequests.TIMEOUT.plusSeconds(2),
        () -> answer.completeExceptionally(new CommandException("CLUSTERDOWN no answer")));
    Runnable judge =
        () -> {
          if (answer.isCompletedExceptionally()) {
            failed(query, answer.exceptionNow());
          } else {
            check.accept(answer.resultNow());
            pages += answer.resultNow().hits().isEmpty() ? 0 : 1;
          }
          next.run();
        };
    var _ = answer.whenComplete((_, _) -> world.schedule(Duration.ZERO, judge));
  }

  private void failed(ModelQuery query, Throwable failure) {
    String line = failure instanceof CommandException reply ? reply.line() : "";
    if (OUTAGE.matcher(line).matches() || ENGINE_FAULT.matcher(line).matches()) {
      outages.add(line);
    } else if (!line.equals("twin: no such index")) {
      throw new AssertionError("a search has failed: " + query, failure);
    }
  }

  /** The errors of searches that faults may explain. */
  List<String> outages() {
    return outages;
  }

  @Override
  public void finish() {
    awaitLoops();
    assertThat(pages).as("searches that have found documents").isGreaterThan(5);
    List<String> errors = searchAtEachNode();
    if (!errors.isEmpty() && errors.stream().allMatch(ENGINE_FAULT.asMatchPredicate())) {
      world.run(MAX_REBUILD_DELAY);
      errors = searchAtEachNode();
    }
    assertThat(errors).as("errors after the faults").isEmpty();
  }

  /** Returns the errors. */
  private List<String> searchAtEachNode() {
    int before = outages.size();
    for (Cluster.Life life : List.copyOf(cluster.lives())) {
      for (ModelQuery query : List.of(ModelQuery.all(false), ModelQuery.all(true))) {
        AtomicBoolean ended = new AtomicBoolean();
        search(life, query.index(), query, () -> ended.set(true));
        assertThat(world.runUntil(ended::get, WITHIN)).isTrue();
      }
    }
    return List.copyOf(outages.subList(before, outages.size()));
  }
}
