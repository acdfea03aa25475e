package dev.memdi.admin;

import dev.memdi.access.AuditLog;
import dev.memdi.access.AuditLog.Outcome;
import dev.memdi.access.Caller;
import dev.memdi.access.Grants;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.CatalogState;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterSetting;
import dev.memdi.api.Database;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the caller's permissions before each query and command. Writes denials and commands to the
 * audit log, and accepted commands to the cluster's list of operations.
 */
public final class GuardedAdministration implements ClusterAdministration {
  private final ClusterAdministration administration;
  private final Supplier<Keyspaces> keyspaces;
  private final Caller caller;
  private final AuditLog audit;
  private final Supplier<CompletionStage<Boolean>> recheck;

  /**
   * @param recheck see {@link dev.memdi.access.Access#afterRecheck}
   */
  public GuardedAdministration(
      ClusterAdministration administration,
      Supplier<Keyspaces> keyspaces,
      Caller caller,
      AuditLog audit,
      Supplier<CompletionStage<Boolean>> recheck) {
    this.recheck = recheck;
    this.administration = administration;
    this.keyspaces = keyspaces;
    this.caller = caller;
    this.audit = audit;
  }

  /** The caller may not do this. The answers of this class fail with it. */
  public static final class DeniedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal.Invalid refusal;

    DeniedException(Refusal.Invalid refusal) {
      super(refusal.message());
      this.refusal = refusal;
    }

    public Refusal.Invalid refusal() {
      return refusal;
    }
  }

  private <T> CompletionStage<T> guarded(
      Verb verb, String action, String target, Supplier<CompletionStage<T>> work) {
    User user = caller.user();
    if (!user.grants().allows(verb)) {
      audit.record(caller, action, target, Outcome.DENIED);
      return CompletableFuture.failedFuture(new DeniedException(user.denied(verb, "")));
    }
    return work.get();
  }

  /**
   * A change of users waits until the caller's sign-in is final. Otherwise a withdrawn password
   * could add a lasting user, and a new password would end the connection that sets it.
   */
  @Override
  public CompletionStage<Verdict> execute(AdminCommand command) {
    if (permissionFor(command) != Verb.MANAGE) {
      return executeNow(command);
    }
    Verdict early = new Verdict.Impossible(User.NOT_KNOWN_YET.message());
    return recheck
        .get()
        .thenCompose(
            isFinal -> isFinal ? executeNow(command) : CompletableFuture.completedFuture(early));
  }

  private CompletionStage<Verdict> executeNow(AdminCommand command) {
    Caller operator = caller.asOfNow();
    return guarded(
        permissionFor(command),
        command.action(),
        command.target(),
        () ->
            administration
                .execute(command)
                .whenComplete(
                    (verdict, failure) -> ended(operator, command, outcome(verdict, failure))));
  }

  /** The switch has no default, so a new command does not compile until it has a permission. */
  private static Verb permissionFor(AdminCommand command) {
    return switch (command) {
      case AdminCommand.ChangeUser _, AdminCommand.RemoveUser _ -> Verb.MANAGE;
      case AdminCommand.TransferLeadership _,
          AdminCommand.ChangePrimary _,
          AdminCommand.DrainNode _,
          AdminCommand.CancelDrain _,
          AdminCommand.RemoveNode _,
          AdminCommand.RemoveGoneNode _,
          AdminCommand.StopNode _,
          AdminCommand.MoveReplica _,
          AdminCommand.CancelMove _,
          AdminCommand.ChangeSetting _,
          AdminCommand.CreateKeyspace _,
          AdminCommand.CreateGrowingKeyspace _,
          AdminCommand.CreateLeaderlessKeyspace _,
          AdminCommand.LimitKeyspace _,
          AdminCommand.ChangeEngine _,
          AdminCommand.ReshardKeyspace _,
          AdminCommand.GrowKeyspace _,
          AdminCommand.CancelResharding _,
          AdminCommand.DropKeyspace _,
          AdminCommand.FreezeKeyspace _,
          AdminCommand.ThawKeyspace _,
          AdminCommand.PauseClients _,
          AdminCommand.UnpauseClients _,
          AdminCommand.EraseDeletedData _,
          AdminCommand.RebuildCatalog _ ->
          Verb.OPERATE;
    };
  }

  private static Outcome outcome(@Nullable Verdict verdict, @Nullable Throwable failure) {
    if (failure != null) {
      return Outcome.UNKNOWN;
    }
    return verdict instanceof Verdict.Accepted ? Outcome.DONE : Outcome.FAILED;
  }

  private void ended(Caller operator, AdminCommand command, Outcome outcome) {
    if (command instanceof AdminCommand.ChangeUser change && outcome != Outcome.FAILED) {
      audit.record(operator, command.action(), command.target(), outcome, change.rules());
    } else {
      audit.record(operator, command.action(), command.target(), outcome);
    }
    if (outcome == Outcome.DONE) {
      administration.record(operator.user().name(), command.action(), command.target());
    }
  }

  @Override
  public Optional<String> primary() {
    return administration.primary();
  }

  @Override
  public String engineOf(Keyspace keyspace) {
    return administration.engineOf(keyspace);
  }

  @Override
  public ClusterAdministration within(Duration timeout) {
    return new GuardedAdministration(
        administration.within(timeout), keyspaces, caller, audit, recheck);
  }

  @Override
  public CompletionStage<List<ClusterOperation>> operations(long from) {
    return guarded(Verb.OPERATE, "see-operations", "", () -> administration.operations(from));
  }

  @Override
  public CompletionStage<CatalogState> catalogState() {
    return guarded(Verb.STATUS, "see-catalog", "", administration::catalogState);
  }

  @Override
  public CompletionStage<Status.Node> node() {
    return guarded(Verb.STATUS, "see-node", "", administration::node);
  }

  @Override
  public CompletionStage<Status.Cluster> cluster() {
    return guarded(Verb.STATUS, "see-cluster", "", administration::cluster);
  }

  @Override
  public CompletionStage<ClusterHealth> health(int replicas) {
    return guarded(Verb.STATUS, "see-cluster", "", () -> administration.health(replicas));
  }

  @Override
  public CompletionStage<Optional<EngineUsage>> engine() {
    return guarded(Verb.STATUS, "see-node", "", administration::engine);
  }

  @Override
  public CompletionStage<Optional<String>> probe(Probe probe) {
    return guarded(Verb.STATUS, "see-node", "", () -> administration.probe(probe));
  }

  @Override
  public CompletionStage<List<Status.Node>> nodes() {
    return guarded(Verb.STATUS, "see-cluster", "", administration::nodes);
  }

  @Override
  public CompletionStage<Boolean> isServing(Keyspace keyspace) {
    return guarded(Verb.STATUS, "see-cluster", "", () -> administration.isServing(keyspace));
  }

  /** Counts all lost writes, but names only the keys that the caller may read or copy. */
  @Override
  public CompletionStage<Status.Losses> losses() {
    return guarded(
        Verb.STATUS, "see-losses", "", () -> administration.losses().thenApply(this::narrowed));
  }

  private Status.Losses narrowed(Status.Losses losses) {
    Grants grants = caller.user().grants();
    return grants.isUnlimited() || grants.allows(Verb.OPERATE)
        ? losses
        : new Status.Losses(
            losses.nodes().stream()
                .map(node ->
                    new Status.NodeLosses(
                        node.node(),
                        node.lost(),
                        node.dropped(),
                        node.losses().stream().filter(loss -> reads(grants, loss)).toList()))
                .toList(),
            losses.silent());
  }

  private boolean reads(Grants grants, Status.Loss loss) {
    return keyspaces
        .get()
        .of(loss.shard())
        .filter(
            keyspace -> grants.keys(Verb.READ, keyspace.name()).contains(Database.name(loss.key())))
        .isPresent();
  }

  @Override
  public CompletionStage<List<NodeUsage>> usage() {
    return guarded(Verb.STATUS, "see-usage", "", administration::usage);
  }

  @Override
  public CompletionStage<ClusterPlacement> placement() {
    return guarded(Verb.STATUS, "see-placement", "", administration::placement);
  }

  @Override
  public CompletionStage<List<ReplicaMove>> moves() {
    return guarded(Verb.STATUS, "see-moves", "", administration::moves);
  }

  @Override
  public CompletionStage<List<ReshardingStatus>> reshardings() {
    return guarded(Verb.STATUS, "see-reshardings", "", administration::reshardings);
  }

  @Override
  public CompletionStage<Verdict> planResharding(String keyspace, int shards) {
    return guarded(
        Verb.STATUS,
        "plan-resharding",
        keyspace,
        () -> administration.planResharding(keyspace, shards));
  }

  @Override
  public CompletionStage<List<ClusterSetting>> settings() {
    return guarded(Verb.STATUS, "see-settings", "", administration::settings);
  }

  @Override
  public CompletionStage<Map<String, StoredData>> storedData() {
    return guarded(Verb.STATUS, "see-cluster", "", administration::storedData);
  }

  @Override
  public CompletionStage<Map<String, StoredData>> dropUnusedData(String keyspace) {
    return guarded(
        Verb.OPERATE, "drop-keyspace", keyspace, () -> administration.dropUnusedData(keyspace));
  }

  @Override
  public void record(String user, String action, String target) {
    throw new UnsupportedOperationException("the guard records the commands that it executes");
  }
}
