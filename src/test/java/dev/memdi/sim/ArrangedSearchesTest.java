package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.access.Caller;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.api.jdk.Failures;
import dev.memdi.node.NodeGuardian;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.routing.search.GatherRules;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.sim.engine.WithheldMessages;
import dev.memdi.store.Store;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each schedule passes, and fails with its planted bug. */
@Tag("long")
class ArrangedSearchesTest {
  private static final Scenario ONE = Scenario.threeNodes().ofOneShard();
  private static final Scenario THREE = ONE.ofShards(3);
  private static final ModelQuery RED = ModelQuery.hashesWith("red");
  private static final String EQUALS_FILTER = "SearchEqualsFilter";

  @Test
  void searchSeesTheWriteBeforeIt() {
    failsOnlyWith(
        new StoreRules() {
          @Override
          public boolean catchesUp() {
            return false;
          }
        },
        EQUALS_FILTER,
        ONE,
        run -> {
          run.write("HSET a:1 tag red");
          assertThat(run.search(RED).total()).isOne();
        });
  }

  @Test
  void expiredKeyLeavesTheIndex() {
    failsOnlyWith(
        new StoreRules() {
          @Override
          public boolean followsExpiry() {
            return false;
          }
        },
        "ResultsMatchQuery",
        ONE,
        run -> expire(run, "PEXPIRE a:1 500"));
  }

  @Test
  void expiredFieldLeavesTheIndex() {
    failsOnlyWith(
        new StoreRules() {
          @Override
          public boolean followsFieldExpiry() {
            return false;
          }
        },
        "ResultsMatchQuery",
        ONE,
        run -> expire(run, "HPEXPIRE a:1 500 FIELDS 1 tag"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PEXPIRE a:1 500", "HPEXPIRE a:1 500 FIELDS 1 tag"})
  void searchMissesWhatIsDueButNotRemoved(String command) {
    failsOnlyWith(
        new StoreRules() {
          @Override
          public boolean searchWaitsForDueKeys() {
            return false;
          }
        },
        "matches after the deadline",
        ONE,
        run -> {
          // After the removal of this key, the timer waits 100 ms before it removes the next.
          expire(run, command + "; SET earlier 1 PX 480");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"'PEXPIRE','a:'..i,1000", "'HPEXPIRE','a:'..i,1000,'FIELDS',1,'tag'"})
  void searchDoesNotWaitForDocumentsThatExpireTogether(String expiry) {
    assertThat(slicesOfSearchAfterExpiry(16, expiry))
        .isLessThanOrEqualTo(slicesOfSearchAfterExpiry(1, expiry) + 1);
  }

  private static long slicesOfSearchAfterExpiry(int slicesOfDocuments, String expiry) {
    try (SearchRun run = new SearchRun(1, ONE)) {
      run.write("HSET a:stays tag red");
      String each = "EVAL for\ti=%d,%d\tdo\tredis.call(%s)end 0";
      int keys = StoreRules.SOUND.keysPerSlice();
      for (String command : List.of("'HSET','a:'..i,'tag','red'", expiry)) {
        for (int i = 0; i < slicesOfDocuments; i++) {
          run.write(each.formatted(i * keys + 1, (i + 1) * keys, command));
        }
      }
      run.nodes.runMillis(800);
      Duration slice = Duration.ofMillis(200);
      run.slowIndexers(slice);
      run.nodes.runMillis(250);
      long start = run.world.nanos();
      assertThat(run.search(RED).total()).isOne();
      return (run.world.nanos() - start) / slice.toNanos();
    }
  }

  private static void expire(SearchRun run, String command) {
    run.write("HSET a:1 tag red n 1; " + command);
    long written = run.world.nanos();
    assertThat(run.search(RED).total()).isOne();
    run.world.run(Duration.ofMillis(510).minusNanos(run.world.nanos() - written));
    assertThat(run.search(RED).total()).as("matches after the deadline").isZero();
  }

  @Test
  void replicaIndexesWhatItGetsByASnapshot() {
    failsOnlyWith(
        new StoreRules() {
          @Override
          public boolean reconcilesAfterSnapshot() {
            return false;
          }
        },
        EQUALS_FILTER,
        ONE,
        run -> {
          run.write("HSET a:gone tag blue; HSET a:changed tag blue; HSET a:same tag red");
          run.nodes.runMillis(500);
          Cluster.Life leader = run.nodes.leaderOf(0);
          Cluster.Life lagging = run.nodes.nodeOtherThan(leader);
          run.world.network().split(Set.of(lagging.machine()));
          run.write(leader, "DEL a:gone; HSET a:changed tag red; HSET a:new tag red");
          for (int i = 0; i < 150; i++) {
            run.write(leader, "INCR filler");
            run.nodes.runMillis(20);
          }
          run.world.network().heal();
          run.nodes.runMillis(2_000);
          run.cluster.transferLeadership(
              run.nodes.leaderOf(0), 0, run.cluster.replicaOn(0, lagging.id().name()));
          run.nodes.await(
              "the transfer", () -> run.cluster.leaderOf(0).equals(Optional.of(lagging.machine())));

          assertThat(run.start(lagging, RED).get().total()).isEqualTo(3);
          assertThat(run.start(lagging, ModelQuery.hashesWith("blue")).get().total()).isZero();
        });
  }

  @Test
  void searchSeesATransactionThatIsAcknowledgedButNotReleased() {
    failsOnlyWith(
        new StoreRules() {
          @Override
          public boolean searchWaitsForLock() {
            return false;
          }
        },
        "acknowledged documents",
        THREE,
        run -> {
          run.nodes.runMillis(500); // the definitions are released
          WithheldMessages releases = run.nodes.withhold(CommitMessage.Release.class);
          run.writeEach(3, shard -> "HSET " + TransactionClients.keyIn("b", shard, 3) + " tag red");
          var search = run.start(run.nodes.anyNode(), RED);
          run.nodes.runMillis(100);
          releases.heal();
          assertThat(search.get().total()).as("acknowledged documents").isEqualTo(3);
        });
  }

  @Test
  void deposedLeaderAnswersNoSearch() {
    SafetyRules broken =
        new SafetyRules() {
          @Override
          public boolean isConfirmed(long requestedAt, long majorityConfirmedAt) {
            return true;
          }
        };
    failsOnlyWith(
        Bug.of("a deposed leader answers", broken),
        GatherRules.SOUND,
        EQUALS_FILTER,
        ONE,
        run -> {
          Cluster.Life old = run.nodes.leaderOf(0);
          run.write(old, "HSET a:1 tag red");
          run.nodes.runMillis(50);
          run.world.network().split(Set.of(old.machine()));
          run.cluster.lives().stream()
              .filter(other -> !other.equals(old))
              .forEach(other -> other.guardian().tell(new NodeGuardian.ConnectionLost(old.id())));
          run.nodes.await(
              "an election",
              () -> run.cluster.leaderOf(0).filter(it -> it != old.machine()).isPresent());
          run.write(run.nodes.leaderOf(0), "HSET a:2 tag red");
          var search = run.start(old, RED);
          run.nodes.runMillis(50);
          run.world.network().heal();
          assertThat(search.get().total()).isEqualTo(2);
        });
  }

  @Test
  void leaderFindsAWriteThatOnlyAFollowerHasCommitted() {
    SafetyRules broken =
        new SafetyRules() {
          @Override
          public long leaseReadAwaits(long offered) {
            return 0;
          }
        };
    assertThat(foundAfterOffer(Bug.NONE)).isOne();
    assertThat(foundAfterOffer(Bug.of("ignores an offer", broken))).isZero();
  }

  private static long foundAfterOffer(Bug bug) {
    try (QuietRun run = new QuietRun(ONE.with(bug))) {
      run.result(run.ask(run.leader, SearchRequests.operation(SearchRequests.INDEXES.getFirst())));
      run.result(run.ask(run.leader, SearchRequests.operation("HSET a:1 tag blue")));
      run.writeUnacknowledged(SearchRequests.operation("HSET a:1 tag red"));
      Cluster.Life leader = run.cluster.life(run.leader).orElseThrow();
      var answer = SearchRequests.search(SearchRequests.reads(leader, GatherRules.SOUND), RED);
      run.world.run(Duration.ofMillis(5));
      run.world.network().heal();
      run.await(answer::isDone);
      return answer.join().total();
    }
  }

  @Test
  void resultsMatchAlthoughDocumentsChangeWhileTheIndexCatchesUp() {
    failsOnlyWith(
        new StoreRules() {
          @Override
          public boolean loadsFromSameView() {
            return false;
          }
        },
        "ResultsMatchQuery",
        ONE,
        run -> {
          run.nodes.runMillis(500);
          run.slowIndexers(Duration.ofMillis(200));
          int keys = StoreRules.SOUND.keysPerSlice() + 1;
          run.write(
              "EVAL for\ti=1,%d\tdo\tredis.call('HSET','a:'..i,'tag','red')end 0"
                  .formatted(2 * keys));
          var search = run.start(run.nodes.anyNode(), RED);
          run.nodes.runMillis(300);
          run.write("HSET a:1 tag blue");
          assertThat(search.get().total()).isEqualTo(2L * keys);
        });
  }

  @Test
  void searchMovesToTheNewShardsWhenOneHasRetired() {
    failsOnlyWith(
        GatherRules.Rule.RETIREMENT_RESTARTS_THE_SEARCH,
        EQUALS_FILTER,
        run -> {
          run.writeEach(12, n -> "HSET a:" + n + " tag red");
          run.nodes.reshard(2);
          run.nodes.runTo(ReshardingRun.Phase.READY);
          // One shard gets the search after the switch, and the others answer before it.
          AtomicReference<Object> late = new AtomicReference<>();
          WithheldMessages reads =
              run.world.withhold((_, _, message) ->
                  message instanceof Store.Read read
                      && IndexCodec.isRequest(read.reads().getFirst().read())
                      && late.updateAndGet(first -> first == null ? read.replyTo() : first)
                          .equals(read.replyTo()));
          var search = run.start(run.nodes.anyNode(), RED);
          run.nodes.runMillis(100);
          run.nodes.runTo(ReshardingRun.Phase.RETIRED);
          reads.heal();
          assertThat(search.get().total()).isEqualTo(12);
        });
  }

  @Test
  void userNeedsPermissionForEachPrefix() {
    failsOnlyWith(
        GatherRules.Rule.EVERY_PREFIX_IS_CHECKED,
        "is denied",
        run -> {
          run.write("HSET a:1 tag red; HSET b:1 tag red");
          assertThat(searchAsReaderOf(run, "a:", "b")).isEqualTo("2");
          assertThat(
                  List.of(
                      searchAsReaderOf(run, "a:"),
                      searchAsReaderOf(run, "b:"),
                      searchAsReaderOf(run, "a:", "b:1")))
              .as("the search is denied")
              .allMatch(reply -> reply.startsWith("NOPERM"));
        });
  }

  private static String searchAsReaderOf(SearchRun run, String... prefixes) {
    var grants = Stream.of(prefixes).map(prefix -> Grant.parse("read default/" + prefix)).toList();
    User user = new User("shop", List.of(), new Grants(grants));
    Cluster.Life edge = run.nodes.anyNode();
    IndexReads reads =
        new GuardedRouter(
                edge.routers().byDefault(),
                new Caller(new Origin("resp", "client"), () -> user),
                FixedAccess.NO_AUDIT,
                run.cluster.settings()::limits)
            .indexReads("ft.search", SearchRequests.options(edge, run.rules));
    return run.await(
        SearchRequests.search(reads, RED)
            .thenApply(hits -> "" + hits.total())
            .exceptionally(failure -> Failures.causeOf(failure).getMessage()));
  }

  @ParameterizedTest
  @EnumSource(names = {"ONLY_THE_MERGE_APPLIES_THE_OFFSET", "WORD_COUNTS_ARE_GLOBAL"})
  void pagesAndScoresIgnoreShardsEngineAndDeletedDocuments(GatherRules.Rule rule) {
    List<IndexAnswer.Hits> expected;
    try (SearchRun run = new SearchRun(1, ONE.onDisk().with(Scenario.Tables.IN_ENGINE))) {
      expected = rankedPages(run);
    }
    assertThat(expected.stream().flatMap(page -> page.hits().stream()).map(Hit::score).distinct())
        .hasSizeGreaterThan(10);
    failsOnlyWith(
        rule,
        "the pages of one shard",
        run -> {
          run.writeEach(30, n -> "HSET a:" + n + " text w0,w0,w0,w1,w0 tag red");
          assertThat(run.search(RED).total()).isEqualTo(30);
          run.writeEach(30, n -> "DEL a:" + n);
          assertThat(rankedPages(run)).as("the pages of one shard").isEqualTo(expected);
        });
  }

  private static List<IndexAnswer.Hits> rankedPages(SearchRun run) {
    RandomGenerator random = new SplittableRandom(TestProfile.firstSeed());
    run.writeEach(
        60,
        n ->
            SearchRequests.fill("HSET @ tag t% n ? v <%,%> text w%" + ",w?".repeat(n % 5), random));
    List<IndexAnswer.Hits> pages = new ArrayList<>();
    for (IndexRequest.Scoring scoring : IndexRequest.Scoring.values()) {
      for (int i = 0; i < 20; i++) {
        ModelQuery query = ModelQuery.draw(random);
        String options =
            "DIALECT 2 WITHSCORES SCORER %s LIMIT %d 5 "
                .formatted(scoring.name().replace('_', '.'), i % 3);
        String text =
            SearchRequests.fill(List.of("w%|w?", "w% ~w?", "w*", "w% -w?").get(i % 4), random);
        pages.add(run.await(SearchRequests.search(run.reads(), "hashes", text, options)));
        pages.add(
            run.await(
                SearchRequests.search(
                    run.reads(), "hashes", query.filter().text(), options + query.options())));
      }
    }
    return pages;
  }

  private static void failsOnlyWith(
      StoreRules broken, String check, Scenario scenario, Consumer<SearchRun> schedule) {
    failsOnlyWith(SearchRun.having(broken), GatherRules.SOUND, check, scenario, schedule);
  }

  private static void failsOnlyWith(
      GatherRules.Rule broken, String check, Consumer<SearchRun> schedule) {
    failsOnlyWith(Bug.NONE, rule -> rule != broken, check, THREE, schedule);
  }

  private static void failsOnlyWith(
      Bug bug, GatherRules rules, String check, Scenario scenario, Consumer<SearchRun> schedule) {
    try (SearchRun run = new SearchRun(1, scenario)) {
      schedule.accept(run);
    }
    try (SearchRun run = new SearchRun(1, scenario.with(bug), rules, "")) {
      assertThatThrownBy(() -> schedule.accept(run), "with the bug").hasMessageContaining(check);
    }
  }
}
