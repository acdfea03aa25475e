package dev.memdi.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Quota;
import dev.memdi.api.Revision;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GuardedAdministrationTest {
  private final List<String> done = new ArrayList<>();
  private final List<String> recorded = new ArrayList<>();
  private final List<String> operations = new ArrayList<>();
  private final CompletableFuture<Status.Losses> losses = new CompletableFuture<>();
  private final CompletableFuture<Administration.Verdict> held = new CompletableFuture<>();
  private final List<String> users = new ArrayList<>();
  private User user = User.NOBODY;

  private final GuardedAdministration administration =
      new GuardedAdministration(
          new Recording(),
          Reports.TWO_KEYSPACES::keyspaces,
          new Caller(new Origin("http", "192.0.2.1"), () -> user),
          new AuditLog() {
            @Override
            public void record(Caller caller, String action, String target, Outcome outcome) {
              recorded.add("%s %s %s".formatted(action, target, outcome));
              users.add(caller.user().name());
            }

            @Override
            public List<Entry> denials() {
              return List.of();
            }
          },
          () -> CompletableFuture.completedFuture(true));

  /** Knows no node {@code b}. */
  private final class Recording extends StandInAdministration {
    @Override
    public CompletionStage<Status.Node> node() {
      done.add("node");
      return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<Status.Cluster> cluster() {
      done.add("cluster");
      return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<Status.Losses> losses() {
      done.add("losses");
      return losses;
    }

    @Override
    public CompletionStage<List<ClusterOperation>> operations(long from) {
      return new CompletableFuture<>();
    }

    @Override
    public void record(String user, String action, String target) {
      operations.add("%s %s %s".formatted(user, action, target));
    }

    @Override
    public CompletionStage<Verdict> execute(AdminCommand command) {
      done.add(command.action());
      if (command.target().equals("held")) {
        return held;
      }
      return CompletableFuture.completedFuture(
          command.target().equals("b") ? new Verdict.NotFound("") : new Verdict.Accepted(""));
    }
  }

  private void may(String grant) {
    user = new User("ada", List.of(), new Grants(List.of(Grant.parse(grant))));
  }

  private List<CompletionStage<?>> askForAll(String node) {
    return List.of(
        administration.node(),
        administration.cluster(),
        administration.losses(),
        administration.operations(0),
        administration.execute(new AdminCommand.TransferLeadership(1, node)),
        administration.removeNode(node),
        administration.execute(new AdminCommand.RemoveGoneNode(node)));
  }

  private static boolean isDenied(CompletionStage<?> answer) {
    CompletableFuture<?> future = answer.toCompletableFuture();
    return future.isCompletedExceptionally()
        && future.exceptionNow() instanceof GuardedAdministration.DeniedException;
  }

  @Test
  void withoutPermissionsNothingIsDone() {
    may("read,write");
    assertThat(askForAll("a")).allMatch(GuardedAdministrationTest::isDenied);
    assertThat(done).isEmpty();
    assertThat(recorded).hasSize(7).allMatch(line -> line.endsWith(" DENIED"));
  }

  @Test
  void userWhoMaySeeTheStatusMayNotOperate() {
    may("status");
    assertThat(askForAll("a")).filteredOn(GuardedAdministrationTest::isDenied).hasSize(4);
    assertThat(done).containsExactly("node", "cluster", "losses");
  }

  @Test
  void userWhoMayOperateMayNotManageUsers() {
    may("operate");
    assertThat(isDenied(administration.execute(new AdminCommand.RemoveUser("bob")))).isTrue();
  }

  @Test
  void whatAnOperatorDidLastIsRecordedWithItsName() {
    may("operate");
    administration.removeNode("held");
    user = User.NOBODY; // removed meanwhile
    held.complete(new Administration.Verdict.Accepted(""));
    assertThat(recorded).containsExactly("remove-node held DONE");
    assertThat(users).containsExactly("ada");
  }

  private static Status.Loss loss(int shard, String key) {
    return new Status.Loss(shard, Key.utf8(key), new Revision(7), 1, 1, 0, true, "");
  }

  private List<Status.Loss> lossesFor(String... grants) {
    user = new User("ada", List.of(), new Grants(Stream.of(grants).map(Grant::parse).toList()));
    Status.NodeLosses node =
        administration.losses().toCompletableFuture().join().nodes().getFirst();
    assertThat(node.lost()).isEqualTo(3);
    return node.losses();
  }

  @Test
  void lostWritesNameOnlyTheKeysThatTheUserMayRead() {
    List<Status.Loss> all = List.of(loss(0, "a"), loss(1, "b"), loss(2, "a"));
    losses.complete(
        new Status.Losses(
            List.of(new Status.NodeLosses(new NodeId("a", 1), 3, 0, all)), List.of()));

    assertThat(lossesFor("status")).isEmpty();
    assertThat(lossesFor("status", "read default/a")).containsExactly(all.getFirst());
    assertThat(lossesFor("status", "read cache/")).containsExactly(all.getLast());
    assertThat(lossesFor("status", "read")).isEqualTo(all);
    assertThat(lossesFor("status,operate")).isEqualTo(all); // it may copy all keys, too
  }

  @Test
  void whatOperatorsDoIsRecordedWithItsEnd() {
    may("operate");
    askForAll("a");
    recorded.removeIf(line -> line.startsWith("see-"));
    administration.removeNode("b");
    assertThat(done)
        .containsExactly("transfer-leadership", "remove-node", "remove-gone-node", "remove-node");
    assertThat(recorded)
        .containsExactly(
            "transfer-leadership shard 1 to a DONE",
            "remove-node a DONE",
            "remove-gone-node a DONE",
            "remove-node b FAILED");
    assertThat(operations)
        .as("what was done, for everybody")
        .containsExactly(
            "ada transfer-leadership shard 1 to a", "ada remove-node a", "ada remove-gone-node a");
  }

  @Test
  void everyCommandIsRecordedUnderItsStoredName() {
    may("operate");
    Keyspace cache = Reports.TWO_KEYSPACES.keyspaces().named("cache").orElseThrow();
    administration.execute(new AdminCommand.DrainNode("a"));
    administration.execute(new AdminCommand.CancelDrain("a"));
    administration.execute(new AdminCommand.StopNode("a"));
    administration.execute(new AdminCommand.MoveReplica(1, "a", "c"));
    administration.execute(new AdminCommand.CancelMove(1));
    administration.execute(new AdminCommand.ChangeSetting("x", Optional.of("1")));
    administration.execute(new AdminCommand.ChangeSetting("x", Optional.empty()));
    administration.execute(new AdminCommand.CreateKeyspace(cache));
    administration.execute(new AdminCommand.LimitKeyspace("cache", Quota.NONE));
    administration.execute(new AdminCommand.DropKeyspace("cache"));
    administration.execute(new AdminCommand.RebuildCatalog());

    assertThat(operations)
        .containsExactly(
            "ada drain-node a",
            "ada take-back-drain a",
            "ada stop-node a",
            "ada move-replica shard 1 from a to c",
            "ada take-back-move shard 1",
            "ada change-setting x = 1",
            "ada change-setting x to its default",
            "ada create-keyspace cache",
            "ada limit-keyspace cache",
            "ada drop-keyspace cache",
            "ada rebuild-catalog ");
  }

  @Test
  void commandWithoutAnAnswerIsAuditedAsUnknown() {
    may("operate");
    administration.execute(new AdminCommand.DrainNode("held"));
    held.completeExceptionally(new IllegalStateException("no answer"));

    assertThat(recorded).containsExactly("drain-node held UNKNOWN");
    assertThat(operations).isEmpty();
  }

  @Test
  void userThatProvesToBeWithdrawnChangesNoUsers() {
    var user = new AtomicReference<>(User.ANYBODY);
    var recheck = new CompletableFuture<Boolean>();
    var starting =
        new GuardedAdministration(
            new Recording(),
            Reports.TWO_KEYSPACES::keyspaces,
            new Caller(new Origin("http", "192.0.2.1"), user::get),
            FixedAccess.NO_AUDIT,
            () -> recheck);
    var change = starting.execute(new AdminCommand.RemoveUser("ada")).toCompletableFuture();
    assertThat(change).isNotDone();

    user.set(User.NOBODY);
    recheck.complete(true);

    assertThat(change.exceptionNow()).isInstanceOf(GuardedAdministration.DeniedException.class);
  }
}
