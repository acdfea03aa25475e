package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Condition;
import dev.memdi.api.Durability;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.ReportDetailCodec;
import dev.memdi.command.ScriptReport;
import dev.memdi.command.control.ControlCodec;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Refuses requests that need a feature that their keyspace or an older node does not have. */
public final class FeatureCheck {
  /** Why a leaderless keyspace has no {@link CommandCall}, and no list, sorted set or stream. */
  public static final Refusal CANNOT_MERGE =
      Refusal.Invalid.needsLeader("replicas can't merge concurrent runs of this command, so it");

  private static final List<Refusal> OF_LEVELS =
      Stream.of(Feature.values()).<Refusal>map(Feature::refusal).toList();

  private FeatureCheck() {}

  /**
   * Refuses an operation that a node of an earlier release could not read in its log, such as one
   * on a hash. The sessions check that too, but an edge can refuse several operations before it
   * submits the first.
   */
  public static Optional<Refusal> ofCluster(Router router, Operation operation) {
    int level = router.level();
    return ofLevel(level, fitted(operation, level));
  }

  /**
   * Drops the corrections that the cluster lacks from commands that were planned before this node
   * knew its level. They then run as if they had arrived later.
   */
  static Operation fitted(Operation operation, int level) {
    if (level == ClusterLimits.UNKNOWN || level >= ClusterView.Node.LATEST) {
      return operation;
    }
    return switch (operation) {
      case Operation.Call(CommandCall call) -> new Operation.Call(DataCommands.fitted(call, level));
      case Operation.ReadEach(var reads) ->
          new Operation.ReadEach(
              reads.stream().map(read -> (Operation.Read) fitted(read, level)).toList());
      case Operation.Steps(var checks, var steps) ->
          new Operation.Steps(checks, steps.stream().map(step -> fitted(step, level)).toList());
      case Operation.Exec(var steps, boolean needsRevisions) ->
          new Operation.Exec((Operation.Steps) fitted(steps, level), needsRevisions);
      default -> operation;
    };
  }

  private static Step fitted(Step step, int level) {
    return step instanceof Step.Call(CommandCall call, boolean writes)
        ? new Step.Call(DataCommands.fitted(call, level), writes)
        : step;
  }

  static Optional<Refusal> ofLevel(int level, Operation operation) {
    Feature needed = level >= ClusterView.Node.LATEST ? Feature.STRINGS : needed(operation);
    return needed.isIn(level) ? Optional.empty() : Optional.of(needed.refusal());
  }

  /**
   * Refuses a script's write whose effects an older node could not read. The log gets only these
   * effects, and all releases with scripts know those of the commands before documents.
   */
  public static Optional<Refusal> inScript(int level, Step step) {
    if (mayWriteDocument(step) && !needed(step).isIn(level)) {
      return Optional.of(
          level == ClusterLimits.UNKNOWN ? ClusterLimits.NOT_JOINED : needed(step).refusal());
    }
    return Optional.empty();
  }

  /** Whether {@link #ofCluster} has given this refusal. */
  public static boolean isOfLevel(Refusal refusal) {
    return OF_LEVELS.contains(refusal);
  }

  /** Whether a leaderless keyspace refuses an operation with {@link #CANNOT_MERGE}. */
  public static boolean needsLeader(Operation operation) {
    return Feature.COMMANDS.isIn(needed(operation).level());
  }

  /** Whether one step may exceed a limit, so that it matters whether the others are applied. */
  static boolean mayMeetLimit(Operation operation) {
    if (operation instanceof Operation.Steps all
        && (all.isTransaction() || all.steps().size() > 1)) {
      for (Step step : all.steps()) {
        if (!(step instanceof Step.Make(var change)) || change instanceof Operation.Append) {
          return true;
        }
      }
    }
    return false;
  }

  /** The feature with the highest level that an operation needs. */
  static Feature needed(Operation operation) {
    return switch (operation) {
      case Operation.Names _ -> Feature.COLLECTIONS;
      case Operation.Steps steps when steps.isAllOrNothing() -> Feature.TRANSACTIONS;
      case Operation.Elements read -> Feature.of(read.type());
      case Operation.Call call -> Feature.ofCommand(call.call().level());
      case Operation.Exec exec
          when exec.steps().steps().stream().anyMatch(FeatureCheck::mayWriteDocument) ->
          exec.steps().steps().stream()
              .filter(FeatureCheck::mayWriteDocument)
              .map(FeatureCheck::needed)
              .reduce(Feature.DOCUMENTS, Feature::and);
      case Operation.Exec exec
          when exec.steps().steps().stream().anyMatch(FeatureCheck::isOnIndex) ->
          exec.steps().steps().stream()
              .filter(FeatureCheck::isOnIndex)
              .map(step -> IndexCommand.featureOf(((Step.Script) step).words()))
              .reduce(Feature.SEARCH, Feature::and);
      case Operation.Exec exec when ControlCodec.isBlind(exec) -> Feature.ORDERED_PIPELINES;
      case Operation.Exec exec
          when exec.steps().steps().stream().anyMatch(FeatureCheck::isTraced) ->
          Feature.SCRIPT_TRACES;
      case Operation.Fetch fetch when IndexCodec.isRequest(fetch) ->
          IndexCodec.readRequest(fetch).body() instanceof IndexRequest.Search search
                  && search.hasNewOptions()
              ? Feature.SEARCH_OPTIONS
              : Feature.SEARCH;
      case Operation.Exec _, Operation.Coordination _, Operation.Fetch _ -> Feature.TRANSACTIONS;
      case SetRun _ -> Feature.SET_RUNS;
      case Operation.UnchangedSince _ -> Feature.UNCHANGED_SINCE;
      case Operation.ReadEach(List<Operation.Read> reads) ->
          reads.stream().map(FeatureCheck::needed).reduce(Feature.COLLECTIONS, Feature::and);
      case Operation.Steps steps ->
          steps.steps().stream().map(FeatureCheck::needed).reduce(Feature.STRINGS, Feature::and);
      default -> Feature.STRINGS;
    };
  }

  private static boolean mayWriteDocument(Step step) {
    return step instanceof Step.Call(CommandCall call, boolean writes)
        && writes
        && Feature.DOCUMENTS.isIn(call.level());
  }

  private static boolean isOnIndex(Step step) {
    return step instanceof Step.Script script && IndexCommand.of(script.words()).isPresent();
  }

  private static boolean isTraced(Step step) {
    return step instanceof Step.Script script
        && ReportDetailCodec.decode(script) != ScriptReport.Detail.READS;
  }

  private static Feature needed(Step step) {
    return switch (step) {
      case Step.Inspect inspect -> needed(inspect.read());
      case Step.Alter(_, CollectionType type, ElementEdit.Restore _) ->
          Feature.COMMANDS.and(Feature.of(type));
      case Step.Alter alter -> Feature.of(alter.type());
      case Step.OnStrings(Step inner) -> Feature.COLLECTIONS.and(needed(inner));
      case Step.Call call -> Feature.ofCommand(call.call().level());
      case Step.Script script ->
          ScriptCommand.plainOf(script).isPresent() ? Feature.ATOMIC_FLUSHES : Feature.TRANSACTIONS;
      case Step.AsOf timed -> Feature.EXACT_EXPIRY.and(needed(timed.step()));
      default -> Feature.STRINGS;
    };
  }

  /** Refuses an ack, a consistency or a causal context that the keyspace does not support. */
  static Optional<Refusal> ofKeyspace(Keyspace keyspace, Request request) {
    boolean writes = request.operation() instanceof Operation.Write;
    Optional<Refusal> mode =
        writes ? keyspace.refuseMode(request.ack()) : keyspace.refuseMode(request.consistency());
    if (mode.isPresent()) {
      return mode;
    }
    if (keyspace.isLeaderless()) {
      return needsLeader(request.operation()) ? Optional.of(CANNOT_MERGE) : Optional.empty();
    }
    if (hasContext(request.operation())) {
      return Optional.of(
          new Refusal.Invalid(
              "keyspace %s has leaders: its keys have one value, and no context"
                  .formatted(keyspace.name())));
    }
    if (writes && !keyspace.durability().gives(request.ack())) {
      String why =
          keyspace.durability() == Durability.ASYNC
              ? "the log of keyspace %s reaches the disk only after a write is committed"
              : "keyspace %s is held in memory and has no log on disk";
      return Optional.of(new Refusal.AckUnavailable(request.ack(), why.formatted(keyspace.name())));
    }
    return Optional.empty();
  }

  private static boolean hasContext(Operation operation) {
    return switch (operation) {
      case Operation.GetVersions _ -> true;
      case Operation.Exec exec -> hasContext(exec.steps());
      case Operation.Set set -> set.condition() instanceof Condition.Seen;
      case Operation.Delete delete -> delete.condition() instanceof Condition.Seen;
      case Operation.SetMany many -> anyHasContext(many.sets());
      case Operation.Batch batch ->
          anyCheckHasContext(batch.checks()) || anyHasContext(batch.changes());
      case Operation.Steps steps ->
          anyCheckHasContext(steps.checks()) || anyStepHasContext(steps.steps());
      default -> false;
    };
  }

  // Loops and not streams, since every request passes here.

  private static boolean anyHasContext(Iterable<? extends Operation> operations) {
    for (Operation operation : operations) {
      if (hasContext(operation)) {
        return true;
      }
    }
    return false;
  }

  private static boolean anyCheckHasContext(Iterable<Operation.Check> checks) {
    for (Operation.Check check : checks) {
      if (check.condition() instanceof Condition.Seen) {
        return true;
      }
    }
    return false;
  }

  private static boolean anyStepHasContext(Iterable<Step> steps) {
    for (Step step : steps) {
      if ((step instanceof Step.Make make && hasContext(make.change()))
          || (step instanceof Step.Together together && hasContext(together.batch()))) {
        return true;
      }
    }
    return false;
  }
}
