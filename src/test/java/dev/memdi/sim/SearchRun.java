package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.routing.search.GatherRules;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.sim.engine.World;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A simulated cluster with the indexes of {@link SearchRequests}, for arranged schedules. */
final class SearchRun implements AutoCloseable {
  final ReshardingRun nodes;
  final World world;
  final Cluster cluster;
  final SearchModel model;
  final GatherRules rules;

  SearchRun(long seed, Scenario scenario) {
    this(seed, scenario, GatherRules.SOUND, "");
  }

  SearchRun(long seed, Scenario scenario, GatherRules rules, String settings) {
    this.nodes = new ReshardingRun(seed, scenario, SearchRequests.SETTINGS + settings);
    this.world = nodes.world;
    this.cluster = nodes.cluster;
    this.model = new SearchModel(cluster);
    this.rules = rules;
    SearchRequests.INDEXES.forEach(this::write);
  }

  static Bug having(StoreRules rules) {
    return Bug.of("rules of search", rules);
  }

  void write(String commands) {
    write(nodes.anyNode(), commands);
  }

  void write(Cluster.Life edge, String commands) {
    Result result = nodes.result(nodes.submit(edge, SearchRequests.operation(commands)));
    assertThat(((Result.Many) result).results())
        .as(commands)
        .allMatch(one ->
            one instanceof Result.Replied(ReplyValue reply)
                && !(reply instanceof ReplyValue.Failure));
  }

  /** Runs a command for each number below {@code count}, in one transaction. */
  void writeEach(int count, IntFunction<String> command) {
    write(IntStream.range(0, count).mapToObj(command).collect(Collectors.joining("; ")));
  }

  /** Starts a search. The result waits for its answer, and has the model judge it. */
  Supplier<IndexAnswer.Hits> start(Cluster.Life edge, ModelQuery query) {
    Consumer<IndexAnswer.Hits> check = model.begin(query);
    var answer = SearchRequests.search(SearchRequests.reads(edge, rules), query);
    return () -> {
      check.accept(await(answer));
      return answer.resultNow();
    };
  }

  IndexAnswer.Hits search(ModelQuery query) {
    return start(nodes.anyNode(), query).get();
  }

  IndexReads reads() {
    return SearchRequests.reads(nodes.anyNode(), rules);
  }

  IndexAnswer.Info info() {
    return await(reads().info(Bytes.utf8("hashes")));
  }

  <T> T await(CompletableFuture<T> answer) {
    nodes.await("a search ends", answer::isDone);
    return answer.join();
  }

  /** Indexers get one message in each such time. */
  void slowIndexers(Duration each) {
    world
        .nodes()
        .forEach(
            node -> node.delayActors(name -> name.startsWith("indexer-") ? each.toNanos() : 0));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
