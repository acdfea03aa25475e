package dev.memdi.routing.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.routing.PlainRouter;
import dev.memdi.routing.ShardCopy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GuardedRouterTest {
  private final List<String> recorded = new ArrayList<>();
  private boolean includesWrites;
  private User user = user("read,write default/orders:");

  private final GuardedRouter router =
      new GuardedRouter(
          new PlainRouter(),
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
          1 << 20);

  private static User user(String... grants) {
    return new User("shop", List.of(), new Grants(Stream.of(grants).map(Grant::parse).toList()));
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
  void aCopyNeedsTheRightToOperateUntilItsEnd() {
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
}
