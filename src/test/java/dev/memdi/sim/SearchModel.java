package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the documents in each state of each shard, and judges searches by them. A search must
 * equal a naive filter over one state of each shard. These states must be of one generation, and at
 * least as new as any that a replica had when the search began.
 */
final class SearchModel implements Invariant {
  private record State(boolean serves, List<ModelDocument> documents) {}

  /** The numbers of all matches, and of those that precede a page. */
  private record Counts(int total, int before) {}

  private final Set<ShardGeneration> generations = new LinkedHashSet<>();
  private final Map<Integer, NavigableMap<Long, State>> states = new TreeMap<>();

  SearchModel(Cluster cluster) {
    generations.add(
        ShardGeneration.of(cluster.settings().cluster().keyspaces().inOrder().getFirst()));
    cluster.checkAlso(this);
  }

  @Override
  public void applied(int shard, String node, long index, StateMachine state) {
    state.lifecycle().successor().ifPresent(generations::add);
    // A new shard is open and empty before its first load. One that serves has the definitions.
    boolean serves = state.lifecycle().isOpen() && state.keys() > 0;
    states
        .computeIfAbsent(shard, _ -> new TreeMap<>())
        .computeIfAbsent(index, _ -> new State(serves, documentsOf(state)));
  }

  /** Reads at the time 0, so that only the log decides what has expired. */
  private static List<ModelDocument> documentsOf(StateMachine state) {
    List<ModelDocument> documents = new ArrayList<>();
    for (String prefix : List.of("a:", "b:")) {
      var names = new Operation.Names(Bytes.utf8(prefix), Optional.empty(), 1_000);
      for (Result.Entry entry : ((Result.Page) state.read(names, 0)).entries()) {
        Key key = entry.key();
        switch (entry.value().utf8()) {
          case "hash" -> documents.add(ModelDocument.ofHash(key, read(state, "HGETALL " + key)));
          case "ReJSON-RL" ->
              documents.add(ModelDocument.ofJson(key, read(state, "JSON.GET " + key).getFirst()));
          default -> {}
        }
      }
    }
    return documents;
  }

  private static List<Bytes> read(StateMachine state, String command) {
    Result result = state.read((Operation.Read) QueueClients.operation(command), 0);
    ReplyValue reply = ((Result.Replied) result).value();
    return (reply instanceof ReplyValue.Aggregate all ? all.items() : List.of(reply))
        .stream().map(item -> ((ReplyValue.Bulk) item).bytes()).toList();
  }

  /** Returns the check for the answer to a search that begins now. */
  Consumer<IndexAnswer.Hits> begin(ModelQuery query) {
    Map<Integer, Long> floors = new TreeMap<>();
    states.forEach((shard, all) -> floors.put(shard, all.lastKey()));
    return answer -> {
      List<ModelDocument> page = query.documentsIn(answer);
      assertThat(page)
          .as("ResultsMatchQuery: %s", query)
          .allMatch(query::matches)
          .isSortedAccordingTo(query.order());
      Judgment judgment = new Judgment(query, floors, answer.total(), page);
      if (generations.stream().noneMatch(judgment::isExplainedBy)) {
        throw new AssertionError("SearchEqualsFilter: " + judgment.describe());
      }
    };
  }

  private final class Judgment {
    private final ModelQuery query;
    private final Map<Integer, Long> floors;
    private final long total;
    private final List<ModelDocument> page;

    Judgment(ModelQuery query, Map<Integer, Long> floors, long total, List<ModelDocument> page) {
      this.query = query;
      this.floors = floors;
      this.total = total;
      this.page = page;
    }

    /** The combinations of states are too many to try, but their sums are few. */
    boolean isExplainedBy(ShardGeneration generation) {
      Set<Counts> sums = Set.of(new Counts(0, 0));
      for (int shard = 0; shard < generation.shards(); shard++) {
        Set<Counts> next = new HashSet<>();
        for (Counts own : countsOfFittingStates(generation, shard)) {
          sums.forEach(sum -> next.add(new Counts(sum.total + own.total, sum.before + own.before)));
        }
        sums = next;
      }
      return page.size() == Math.clamp(total - query.offset(), 0, query.count())
          && sums.stream()
              .anyMatch(sum ->
                  Math.min(sum.total, query.maxTotal()) == total
                      && (page.isEmpty() || sum.before == query.offset()));
    }

    /** A state fits if the page has exactly its matches between the page's first and last. */
    private List<Counts> countsOfFittingStates(ShardGeneration generation, int shard) {
      var own = page.stream().filter(it -> generation.shardOf(it.key()) == shard).toList();
      return matchesInEachState(generation.first() + shard)
          .filter(all -> all.stream().filter(this::isWithinPage).toList().equals(own))
          .map(all -> new Counts(all.size(), (int) all.stream().filter(this::isBeforePage).count()))
          .toList();
    }

    private boolean isBeforePage(ModelDocument document) {
      return page.isEmpty() || query.order().compare(document, page.getFirst()) < 0;
    }

    private boolean isWithinPage(ModelDocument document) {
      return !isBeforePage(document) && query.order().compare(document, page.getLast()) <= 0;
    }

    private Stream<List<ModelDocument>> matchesInEachState(int shard) {
      return states.get(shard).tailMap(floors.getOrDefault(shard, 0L)).values().stream()
          .filter(State::serves)
          .map(state ->
              state.documents.stream().filter(query::matches).sorted(query.order()).toList())
          .distinct();
    }

    String describe() {
      return states.keySet().stream()
          .flatMap(shard -> matchesInEachState(shard).map(all -> "shard " + shard + " had " + all))
          .collect(Collectors.joining("\n", "%s found %d: %s%n".formatted(query, total, page), ""));
    }
  }
}
