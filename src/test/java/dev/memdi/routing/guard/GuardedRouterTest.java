package dev.memdi.routing.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.ScriptAudit;
import dev.memdi.access.ScriptTermsCodec;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.ControlForms;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.config.FixedLimits;
import dev.memdi.config.Limits;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.memory.Accounts;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.PlainRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import dev.memdi.routing.search.GatherRules;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.routing.search.SearchClaim;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GuardedRouterTest {
  private final List<String> recorded = new ArrayList<>();
  private final List<IndexRequest.Body> askedOfIndexes = new ArrayList<>();
  private boolean includesWrites;
  private boolean hasLeader = true;

  private Step.Script.Allowed ofScript;
  private Limits limits = limits(1024, 1024);
  private User user = user("read,write default/orders:");

  private final GuardedRouter router =
      new GuardedRouter(
          new PlainRouter() {

            @Override
            public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
              if (hasLeader) {
                super.copy(shard, whenDone);
              } else {
                whenDone.accept(
                    new ShardCopy.Opening.Refused(new Refusal.Unavailable("no leader")));
              }
            }

            @Override
            public void copies(
                Key key, List<String> voters, int needed, Duration t, Consumer<Copies> whenDone) {
              whenDone.accept(new Copies(1, List.of()));
            }

            @Override
            public void submit(Submission submission) {
              Request request = submission.request();
              if (request.operation() instanceof Operation.Exec exec) {
                ofScript = ((Step.Script) exec.steps().steps().getFirst()).allowed();
                submission.complete(new Outcome.Unknown("no scripts run here"));
              } else if (request.operation() instanceof Operation.Fetch fetch) {
                askedOfIndexes.add(IndexCodec.readRequest(fetch).body());
              } else if (request.operation() instanceof Operation.ReadEach) {
                submission.complete(new Outcome.Unknown("the guard has passed it"));
              } else {
                super.submit(submission);
              }
            }
          },
          new Caller(new Origin("http", "127.0.0.1"), () -> user),
          new AuditLog() {
            @Override
            public void record(Caller caller, String action, String target, Outcome outcome) {
              recorded.add("%s %s %s".formatted(action, target, outcome));
            }

            @Override
            public List<Entry> denials() {
              return List.of();
            }

            @Override
            public boolean includesWrites() {
              return includesWrites;
            }
          },
          () -> limits);

  private static User user(String... grants) {
    return new User("shop", List.of(), new Grants(Stream.of(grants).map(Grant::parse).toList()));
  }

  /** A user with all keys, and with all commands but one. */
  private static User without(String command) {
    var commands = new CommandPermissions(CommandPermissions.Kind.ALL_BUT, List.of(command));
    return new User("shop", List.of(), new Grants(List.of(Grant.parse("read,write")), commands));
  }

  private static Limits limits(int key, int value) {
    return FixedLimits.of(key, value, 1000, 1000, 1 << 20);
  }

  private Outcome submit(Operation operation) {
    List<Outcome> outcomes = new ArrayList<>();
    router.submit(
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(1)),
        outcomes::add);
    assertThat(outcomes).hasSize(1);
    return outcomes.getFirst();
  }

  private static Operation.Set set(String key) {
    return Operation.Set.of(Key.utf8(key), Bytes.utf8("1"));
  }

  @Test
  void aDenialNamesTheUserTheKeyAndWhatIsAllowed() {
    assertThat(submit(set("carts:7")))
        .isEqualTo(
            new Outcome.Refused(
                Refusal.Invalid.denied(
                    "shop may not write default/carts:7; it may write default/orders:")));
    assertThat(recorded).containsExactly("write default/carts:7 DENIED");
  }

  @Test
  void freezeAndSnapshotRequestsAreRefusedWhateverThePermissions() {
    for (User each : List.of(user, user("read,write", "operate"))) {
      user = each;
      assertRefused(new ControlRequest.OpenSnapshots());
      for (FreezeChange.Kind kind : FreezeChange.Kind.values()) {
        var change = new ControlRequest.ChangeFreeze(new FreezeChange(kind));
        assertRefused(change);
      }
      assertThat(submit(new ControlRequest.QueryFreeze().emptyOperation()))
          .isEqualTo(new Outcome.Refused(new Refusal.Invalid("only a coordinator may send this")));
    }
  }

  private void assertRefused(ControlRequest request) {
    var exec = ControlForms.of(request);
    assertThat(List.of(submit(exec), submit(exec.steps())))
        .containsOnly(new Outcome.Refused(new Refusal.Invalid("a script needs words")));
  }

  @Test
  void emptyReadPassesAlthoughItHasTheFormOfACancellation() {
    assertThat(submit(new Operation.GetMany(List.of()))).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void aScanAmongOtherReadsNeedsThePermissionToItsWholePrefix() {
    Operation.Read get = new Operation.Get(Key.utf8("orders:1"));
    for (String prefix : List.of("orders:", "")) {
      Bytes start = Bytes.utf8(prefix);
      submit(new Operation.ReadEach(List.of(get, new Operation.Scan(start, Optional.empty(), 9))));
    }
    assertThat(recorded).containsExactly("read default/ DENIED");
  }

  @Test
  void aPatternOfSortNeedsThePermissionToReadAllThatItCanMatch() {
    Operation allowed = PlainShard.operation("SORT orders:k BY orders:w* GET # GET carts");
    assertThat(router.checks().refuse(((Operation.Steps) allowed).steps())).isEmpty();
    submit(PlainShard.operation("SORT orders:k BY orders*"));
    submit(PlainShard.operation("SORT_RO orders:k GET orders:* GET *->f"));
    assertThat(recorded).containsExactly("read default/orders DENIED", "read default/ DENIED");
  }

  @Test
  void theAuditLogHasWholeKeys() {
    String key = "é".repeat(100);
    submit(set("orders:" + key));
    submit(set(key));
    includesWrites = true;
    submit(set("orders:" + key));
    assertThat(recorded)
        .containsExactly(
            "write default/" + key + " DENIED", "write default/orders:" + key + " DONE");
  }

  @Test
  void scriptGetsThePermissionsOfItsCallerAndAsksForAnAuditReport() {
    user = user("read,write default/orders:", "subscribe news");
    List<Bytes> arguments = Stream.of("EVAL", "return 1", "0").map(Bytes::utf8).toList();
    Request eval =
        new Request(
            CommandSteps.operation(new Step.Script(arguments, List.of(), 0, 0, 0)),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Duration.ofSeconds(1));

    router.submit(eval.with(new WriteNumber(-1, 1, 1)), _ -> {});

    assertThat(ScriptTermsCodec.decode(ofScript).audit()).isEqualTo(ScriptAudit.Scope.EVENTS);
    assertThat(ofScript.write()).containsExactly(Bytes.utf8("orders:"));
  }

  @Test
  void aChangedUserCountsFromTheNextRequestOn() {
    assertThat(submit(set("orders:1"))).isInstanceOf(Outcome.Done.class);
    user = User.NOBODY;
    assertThat(submit(set("orders:1"))).isInstanceOf(Outcome.Refused.class);
    user = user("write");
    assertThat(submit(set("carts:7"))).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void aChangedUserCountsInAWatchThatWaits() {
    submit(set("orders:1"));
    List<Integer> seen = new ArrayList<>();
    router.changes(0, Bytes.EMPTY, 1, changes -> seen.add(changes.events().size()));
    user = user("read default/carts:");
    router.changes(0, Bytes.EMPTY, 1, changes -> seen.add(changes.events().size()));
    assertThat(seen).containsExactly(1, 0);
  }

  @Test
  void writesAreRecordedWithTheirKeysIfWanted() {
    submit(set("orders:1"));
    assertThat(recorded).isEmpty();

    includesWrites = true;
    submit(set("orders:1"));
    submit(new Operation.Get(Key.utf8("orders:1")));
    submit(new Operation.Set(Key.utf8("orders:1"), Bytes.EMPTY, Expiry.NEVER, Condition.ABSENT));
    submit(
        new Operation.Steps(
            List.of(),
            List.of(
                new Step.Look(Key.utf8("orders:1")),
                new Step.Make(set("orders:2")),
                new Step.Copy(Key.utf8("orders:2"), Key.utf8("orders:3"), false, true),
                new Step.Copy(Key.utf8("orders:9"), Key.utf8("orders:8"), true, true))));
    assertThat(recorded)
        .containsExactly(
            "write default/orders:1 DONE",
            "write default/orders:1 FAILED",
            "write default/orders:2 DONE",
            "write default/orders:3 DONE",
            "write default/orders:9 FAILED",
            "write default/orders:8 FAILED");
  }

  @Test
  void aSnapshotNeedsThePermissionToOperateUntilItsEnd() {
    List<Object> answers = new ArrayList<>();
    router.copy(0, answers::add);
    assertThat(answers.getLast()).isInstanceOf(ShardCopy.Opening.Refused.class);

    user = user("operate");
    router.copy(0, answers::add);
    ShardCopy copy = ((ShardCopy.Opening.Opened) answers.getLast()).copy();
    copy.next(answers::add);
    assertThat(answers.getLast()).isInstanceOf(ShardCopy.Next.Page.class);

    user = User.NOBODY;
    copy.next(answers::add);
    assertThat(answers.getLast()).isInstanceOf(ShardCopy.Next.Lost.class);
    assertThat(recorded)
        .containsExactly("copy-shard default/0 DENIED", "copy-shard default/0 DONE");
  }

  @Test
  void snapshotThatIsRefusedIsAuditedAsFailed() {
    user = user("operate");
    hasLeader = false;

    router.copy(0, _ -> {});

    assertThat(recorded).containsExactly("copy-shard default/0 FAILED");
  }

  @Test
  void snapshotsOfAllShardsNeedTheRightToOperateToo() {
    List<Refusal> refusals = new ArrayList<>();
    List<ShardCopy> copies = new ArrayList<>();
    user = user("read");
    router.copyAll(Duration.ofSeconds(1), copies::addAll, refusals::add);
    assertThat(refusals).containsExactly(user.denied(Verb.OPERATE, ""));
    assertThat(copies).isEmpty();

    user = user("operate");
    router.copyAll(Duration.ofSeconds(1), copies::addAll, refusals::add);
    assertThat(recorded).as("nothing was read").noneMatch(line -> line.endsWith("DONE"));
    copies.getFirst().next(_ -> {});
    user = User.NOBODY;
    List<ShardCopy.Piece> pages = new ArrayList<>();
    copies.getLast().chunk(0, pages::add);
    assertThat(pages.removeLast())
        .isEqualTo(new ShardCopy.Next.Lost(user.denied(Verb.OPERATE, "").message()));
    router.readLog(0, 1, LogPosition.NOWHERE, 1, _ -> {});
    assertThat(recorded).contains("read-log default/0 DENIED");
    copies.getLast().next(pages::add);
    assertThat(pages).singleElement().isInstanceOf(ShardCopy.Next.Lost.class);
    assertThat(recorded).contains("copy-shard default/0 DENIED", "copy-shard default/0 DONE");
  }

  @Test
  void userWithoutGetSeesNoValueByAnyPath() {
    Key key = Key.utf8("orders:1");
    submit(set("orders:1"));
    user = without("get");
    Refusal denied = Refusal.Invalid.denied(user.lacksCommand("get"));

    assertThat(router.checks().refuseRead(key)).contains(denied);
    assertThat(router.checks().refuseAll(Bytes.EMPTY)).contains(denied);
    assertThat(router.glance(0, Consistency.LOCAL).read(new Operation.Get(key)))
        .isEqualTo(new Outcome.Refused(denied));
    List<Object> events = new ArrayList<>();
    router.changes(0, Bytes.EMPTY, 1, changes -> events.addAll(changes.events()));
    assertThat(events).isEmpty();
    assertThat(isAskedForCopies("orders:1")).isFalse();
  }

  @Test
  void quorumReadNeedsThePermissionToItsKey() {
    assertThat(isAskedForCopies("orders:1")).isTrue();
    assertThat(isAskedForCopies("carts:1")).isFalse();
  }

  private boolean isAskedForCopies(String key) {
    List<Copies> answers = new ArrayList<>();
    router.copies(Key.utf8(key), List.of("a"), 1, Duration.ofSeconds(1), answers::add);
    return answers.equals(List.of(new Copies(1, List.of())));
  }

  @Test
  void raisingRevisionsNeedsAllKeysAndTheCommandRestore() {
    List<Boolean> refused = new ArrayList<>();
    for (User each : List.of(user, without("restore"), without("get"))) {
      user = each;
      router.raise(0, new Revision(9), Duration.ofSeconds(1), no -> refused.add(no.isPresent()));
    }
    assertThat(refused).containsExactly(true, true, false);
  }

  @Test
  void searchNeedsItsCommand() {
    user = without("ft.search");

    assertThatThrownBy(this::indexReads).hasMessageContaining(user.lacksCommand("ft.search"));
  }

  @Test
  void noQueryOfALimitedUserRunsBeforeThePrefixesOfItsIndexAreKnown() {
    var _ = indexReads().tagValues(Bytes.utf8("index"), Bytes.utf8("field"));

    assertThat(askedOfIndexes).containsExactly(new IndexRequest.Info());
  }

  private IndexReads indexReads() {
    return router.indexReads(
        "ft.search",
        new IndexReads.Options(
            Duration.ofSeconds(1),
            1 << 20,
            1 << 20,
            Accounts.replies(1 << 20, Runnable::run),
            new SearchClaim(Accounts.ample()),
            () -> false,
            new ManualClock(),
            Runnable::run,
            (_, _) -> {},
            GatherRules.SOUND));
  }

  @Test
  void snapshotForNamesNeedsThePermissionToOperateUnlessTheEdgeChecksCommands() {
    List<ShardCopy.Opening> answers = new ArrayList<>();
    router.copyForNames(0, answers::add);
    router.ofCheckedCommands().copyForNames(0, answers::add);

    assertThat(answers)
        .hasExactlyElementsOfTypes(ShardCopy.Opening.Refused.class, ShardCopy.Opening.Opened.class);
    assertThat(router.checks().lists(Key.utf8("orders:1"))).isTrue();
    assertThat(router.checks().lists(Key.utf8("carts:1"))).isFalse();
  }

  @Test
  void keyOfAnotherDatabaseCannotBeSpelledOut() {
    user = User.ANYBODY;

    assertThat(submit(new Operation.Get(Database.key(1, Bytes.utf8("k")))))
        .isEqualTo(new Outcome.Refused(Database.RESERVED));
  }

  @Test
  void blockingCallNeedsItsKeyAndItsCommandAndAKeyWithinTheLimit() {
    assertThat(block("BLPOP carts:1 0")).asString().contains("may not", "carts:1");
    user = without("blpop");
    assertThat(block("BLPOP k 0"))
        .isEqualTo(new Outcome.Refused(Refusal.Invalid.denied(user.lacksCommand("blpop"))));
    user = User.ANYBODY;
    limits = limits(4, 8);
    assertThat(block("BLPOP 12345 0"))
        .isEqualTo(new Outcome.Refused(new Refusal.TooLarge("the key", 5, 4)));
  }

  @Test
  void blockingCommandIsCheckedByNameAlsoIfTheEdgeHasDoneSo() {
    user = without("blpop");
    Outcome denied = new Outcome.Refused(Refusal.Invalid.denied(user.lacksCommand("blpop")));

    assertThat(block(router.ofCheckedCommands(), "BLPOP k 0")).isEqualTo(denied);
  }

  private Outcome block(String command) {
    return block(router, command);
  }

  private Outcome block(GuardedRouter guard, String command) {
    List<Outcome> outcomes = new ArrayList<>();
    guard.block(
        new BlockingCall(
            (Step.Call) stepOf(command),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Duration.ofSeconds(1),
            outcomes::add));
    return outcomes.getFirst();
  }

  private static Step stepOf(String command) {
    return ((Operation.Steps) PlainShard.operation(command)).steps().getFirst();
  }

  private static Step.Script script(String command, String... keys) {
    List<Bytes> words = Stream.of(command.split(" ")).map(Bytes::utf8).toList();
    return new Step.Script(words, Stream.of(keys).map(Key::utf8).toList(), 0, 0, 0);
  }

  @Test
  void scriptNeedsItsKeysAndAChangeOfScriptsNeedsAllKeys() {
    assertThat(router.checks().refuse(List.of(script("EVAL s 1 orders:1", "orders:1")))).isEmpty();
    assertThat(router.checks().refuse(List.of(script("EVAL s 1 carts:1", "carts:1")))).isPresent();
    for (String grant : List.of("read", "write")) {
      user = user(grant);
      assertThat(router.checks().refuse(List.of(script("FUNCTION FLUSH")))).as(grant).isPresent();
    }
    assertThat(router.checks().refuse(List.of(script("EVAL_RO s 0")))).isPresent();
  }

  @Test
  void plainSetsPassUncheckedOnlyIfNoCheckWouldRefuseThem() {
    limits = limits(12, 4);
    GuardedRouter all = router.allDatabases();
    assertThat(all.unguardedFor(sets(Bytes.utf8("orders:1"), 4))).isNotNull();

    assertThat(all.unguardedFor(sets(Bytes.utf8("orders:1"), 5))).isNull();
    assertThat(all.unguardedFor(sets(Bytes.utf8("orders:123456"), 4))).isNull();
    assertThat(all.unguardedFor(sets(Bytes.utf8("carts:1"), 4))).isNull();
    assertThat(router.unguardedFor(sets(Bytes.utf8("orders:1"), 4))).isNull();
    user = without("set");
    assertThat(all.unguardedFor(sets(Bytes.utf8("orders:1"), 4))).isNull();
    user = User.ANYBODY;
    assertThat(all.unguardedFor(sets(Database.prefix(1), 4))).isNull();
  }

  private static PlainSets sets(Bytes name, int valueLength) {
    PlainSets sets = new PlainSets(name.concat(Bytes.wrap(new byte[valueLength])).array(), 1);
    sets.add(0, name.length(), name.length(), valueLength);
    return sets;
  }

  /** Every step that names a key. */
  private static List<Step> stepsOn(Key key) {
    Key other = Key.utf8("k");
    Step delete = new Step.Make(Operation.Delete.of(key));
    return List.of(
        delete,
        stepOf("LPOP " + key),
        script("EVAL s 1 " + key, key.toString()),
        new Step.Look(key),
        new Step.Peek(key),
        new Step.Inspect(new Operation.Elements(key, CollectionType.SET, new ElementQuery.Size())),
        new Step.Alter(key, CollectionType.SET, new ElementEdit.Remove(List.of())),
        new Step.OnStrings(delete),
        new Step.AsOf(1, delete),
        new Step.Together(
            new Operation.Batch(List.of(new Operation.Check(key, Condition.ABSENT)), List.of())),
        new Step.Retime(key, Optional.empty(), Step.When.ALWAYS),
        new Step.Splice(key, 0, Bytes.EMPTY),
        new Step.AddDecimal(key, BigDecimal.ONE),
        new Step.Copy(key, other, false, true),
        new Step.Copy(other, key, false, true));
  }

  @Test
  void aKeyOverTheLimitIsRefusedWhereverItStandsAndBeforeThePermissions() {
    limits = limits(4, 8);
    Key key = Key.utf8("12345");
    Refusal tooLarge = new Refusal.TooLarge("the key", 5, 4);
    List<Operation> operations =
        new ArrayList<>(
            List.of(
                new Operation.Get(key),
                PlainShard.operation("LINDEX 12345 0"),
                new Operation.Exec(
                    new Operation.Steps(List.of(), List.of(new Step.Look(key))), false),
                new Operation.GetMany(List.of(Key.utf8("1234"), key)),
                new Operation.ReadEach(List.of(new Operation.Contains(key))),
                new Operation.Increment(key, 1),
                new Operation.SetMany(List.of(set("1234"), set("12345"))),
                new Operation.Batch(List.of(), List.of(set("12345"))),
                new Operation.Steps(
                    List.of(new Operation.Check(key, Condition.ALWAYS)), List.of())));
    for (Step step : stepsOn(key)) {
      assertThat(router.checks().refuse(List.of(step))).as("%s", step).contains(tooLarge);
      operations.add(new Operation.Steps(List.of(), List.of(step)));
    }

    assertThat(operations).map(this::submit).containsOnly(new Outcome.Refused(tooLarge));
    assertThat(router.checks().refuseRead(key)).contains(tooLarge);
    assertThat(recorded).isEmpty();
  }

  @Test
  void storedValuesAndNamesFollowTheLimitInForce() {
    user = User.ANYBODY;
    Key key = Key.utf8("k");
    Bytes nine = Bytes.utf8("123456789");
    List<Step> stores =
        List.of(
            new Step.Make(Operation.Set.of(key, nine)),
            new Step.Make(new Operation.Append(key, nine)),
            new Step.Splice(key, 0, nine),
            stepOf("RPUSH k 123456789"),
            script("EVAL 123456789 0"),
            onHash(new ElementEdit.Restore(0, true, List.of(Element.named(nine)))),
            onHash(new ElementEdit.Put(List.of(new Element(Bytes.EMPTY, nine)), true)),
            onHash(new ElementEdit.Put(List.of(Element.named(nine)), true)),
            onHash(new ElementEdit.Increase(nine, 1)),
            onHash(new ElementEdit.IncreaseDecimal(nine, BigDecimal.ONE)));
    limits = limits(16, 9);
    assertThat(router.checks().refuse(stores)).isEmpty();

    limits = limits(16, 8);
    assertThat(stores)
        .allSatisfy(step ->
            assertThat(router.checks().refuse(List.of(step)))
                .containsInstanceOf(Refusal.TooLarge.class));
    assertThat(router.checks().refuse(List.of(onHash(new ElementEdit.Remove(List.of(nine))))))
        .isEmpty();
  }

  private static Step onHash(ElementEdit edit) {
    return new Step.Alter(Key.utf8("h"), CollectionType.HASH, edit);
  }

  @Test
  void aDirectReadRefusesAKeyOverTheLimit() {
    Router direct =
        new PlainRouter() {
          @Override
          public Glance glance(int shard, Consistency consistency) {
            return _ -> new Outcome.Unknown("read");
          }
        };
    Caller caller = new Caller(new Origin("resp", "127.0.0.1"), () -> User.ANYBODY);
    Router.Glance glance =
        new GuardedRouter(direct, caller, FixedAccess.NO_AUDIT, () -> limits(4, 8))
            .glance(0, Consistency.LOCAL);

    assertThat(glance.read(new Operation.Get(Key.utf8("1234"))))
        .isEqualTo(new Outcome.Unknown("read"));
    assertThat(glance.read(new Operation.Get(Key.utf8("12345"))))
        .isEqualTo(new Outcome.Refused(new Refusal.TooLarge("the key", 5, 4)));
  }
}
