package dev.memdi.routing;

import dev.memdi.api.CommandCall;
import dev.memdi.api.Condition;
import dev.memdi.api.Durability;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.CollectionCall;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Refuses requests that their keyspace, or the feature level of the cluster, does not support. */
public final class FeatureCheck {
  /** Why a leaderless keyspace has no {@link CommandCall}, and no list, sorted set or stream. */
  public static final Refusal CANNOT_MERGE =
      Refusal.Invalid.needsLeader("replicas can't merge concurrent runs of this command, so it");

  /** The refusal of a command whose feature level is above that of the cluster. */
  public static final Refusal NEEDS_UPGRADE = RefusalKind.NEEDS_UPGRADE.unavailable();

  private FeatureCheck() {}

  /** Refuses an operation with a command that a node of that feature level could not read. */
  static Optional<Refusal> ofLevel(int level, Operation operation) {
    return levelOf(operation) > level ? Optional.of(NEEDS_UPGRADE) : Optional.empty();
  }

  /** The same for a step of a script, whose effects the node would have to read. */
  public static Optional<Refusal> ofLevel(int level, Step step) {
    return levelOf(step) > level ? Optional.of(NEEDS_UPGRADE) : Optional.empty();
  }

  /** The highest feature level of the commands in an operation; 0 if it has none. */
  private static int levelOf(Operation operation) {
    return switch (operation) {
      case Operation.Call(CommandCall call) -> levelOf(call);
      case Operation.Exec exec -> levelOf(exec.steps());
      case Operation.ReadEach each -> highest(each.reads(), FeatureCheck::levelOf);
      case Operation.Steps all -> highest(all.steps(), FeatureCheck::levelOf);
      default -> 0;
    };
  }

  private static int levelOf(Step step) {
    return switch (step) {
      case Step.Call call -> levelOf(call.call());
      case Step.Script script when !script.touches() -> Feature.KEY_USES.level();
      case Step.Alter(_, _, ElementEdit.Patch _) -> Feature.STANDBY.level();
      case Step.Inspect inspect -> levelOf(inspect.read());
      default -> 0;
    };
  }

  private static int levelOf(CommandCall call) {
    return call.touches() ? call.level() : Math.max(call.level(), Feature.KEY_USES.level());
  }

  private static <T> int highest(List<T> parts, ToIntFunction<T> levelOf) {
    int highest = 0;
    for (T part : parts) {
      highest = Math.max(highest, levelOf.applyAsInt(part));
    }
    return highest;
  }

  /** Whether a leaderless keyspace refuses an operation with {@link #CANNOT_MERGE}. */
  public static boolean needsLeader(Operation operation) {
    return switch (operation) {
      case Operation.Call _, Operation.Exec _, Operation.Coordination _, SetRun _ -> true;
      case Operation.Fetch fetch -> !KeyDraw.isIn(fetch);
      case Operation.Elements read -> CollectionCall.needsLeaders(read.type());
      case Operation.ReadEach each -> each.reads().stream().anyMatch(FeatureCheck::needsLeader);
      case Operation.Steps all ->
          all.isAllOrNothing() || all.steps().stream().anyMatch(FeatureCheck::needsLeader);
      default -> false;
    };
  }

  private static boolean needsLeader(Step step) {
    return switch (step) {
      case Step.Call _,
          Step.Script _,
          Step.Alter(_, _, ElementEdit.Restore _),
          Step.Alter(_, _, ElementEdit.Patch _) ->
          true;
      case Step.Alter alter -> CollectionCall.needsLeaders(alter.type());
      case Step.Inspect inspect -> needsLeader(inspect.read());
      case Step.OnStrings(Step inner) -> needsLeader(inner);
      case Step.AsOf timed -> needsLeader(timed.step());
      default -> false;
    };
  }

  /**
   * Whether an operation depends on the feature level or the limits of the cluster. The limits of a
   * node that has not joined may refuse a long value, or allow more memory than a replica has.
   */
  static boolean needsClusterView(Operation operation) {
    return needsLeader(operation)
        || mayMeetLimit(operation)
        || (operation instanceof Operation.Steps all
            && !all.steps().stream().allMatch(Step.Make.class::isInstance));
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
          RefusalKind.OTHER.with(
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
