package dev.memdi.routing.guard;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.config.Limits;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The one check of {@code memdi.limits.key} and {@code memdi.limits.value}, for all protocols.
 * {@link GuardedRouter} applies it to every request. It covers every key, and every value or name
 * of an element that a write stores. The shard checks the size of a value that grows by an append.
 */
public final class SizeCheck {
  private static final Set<CollectionType> STORE_ARGUMENTS =
      EnumSet.range(CollectionType.HASH, CollectionType.SORTED_SET);

  private SizeCheck() {}

  /** Returns the refusal for the first key or value of an operation that is too long. */
  public static Optional<Refusal> refuse(Operation operation, Limits limits) {
    return Optional.ofNullable(operation(operation, limits));
  }

  /** Returns the refusal for the first key or value of a step that is too long. */
  public static Optional<Refusal> refuse(Step step, Limits limits) {
    return Optional.ofNullable(step(step, limits));
  }

  /** Returns the refusal for a key that is too long. */
  public static Optional<Refusal> refuse(Key key, Limits limits) {
    return Optional.ofNullable(key(key, limits));
  }

  /** Returns the refusal for a field or a member whose name is too long to be stored. */
  public static Optional<Refusal> refuse(CollectionType type, Bytes name, Limits limits) {
    return Optional.ofNullable(name(type, name, limits));
  }

  // Every request passes here. So the following methods allocate nothing for the common requests,
  // and return null if the sizes fit.

  static @Nullable Refusal operation(Operation operation, Limits limits) {
    return switch (operation) {
      case Operation.Get get -> key(get.key(), limits);
      case Operation.Elements read -> key(read.key(), limits);
      case Operation.Contains read -> key(read.key(), limits);
      case Operation.Call(CommandCall call) -> call(call, limits);
      case Operation.Exec exec -> operation(exec.steps(), limits);
      case Operation.Coordination _, Operation.Fetch _ ->
          RefusalKind.OTHER.with("only a coordinator may send this");
      case SetRun _ -> RefusalKind.OTHER.with("only the Redis server may send this");
      case Operation.ReadEach each -> first(each.reads(), limits, SizeCheck::operation);
      case Operation.Read read -> first(read.keys(), limits, SizeCheck::key);
      case Operation.Change change -> change(change, limits);
      case Operation.SetMany many -> first(many.sets(), limits, SizeCheck::change);
      case Operation.Batch batch ->
          either(checks(batch.checks(), limits), first(batch.changes(), limits, SizeCheck::change));
      case Operation.Steps steps ->
          either(checks(steps.checks(), limits), steps(steps.steps(), limits));
    };
  }

  static @Nullable Refusal leaderless(Operation write, Limits limits) {
    int size = OperationSize.of(write);
    return size <= limits.sessionPendingBytes()
        ? null
        : RefusalKind.LARGE_LEADERLESS_WRITE.tooLarge(size, limits.sessionPendingBytes());
  }

  static @Nullable Refusal steps(List<Step> steps, Limits limits) {
    Refusal refusal = null;
    for (int i = 0; refusal == null && i < steps.size(); i++) {
      refusal = step(steps.get(i), limits);
    }
    return refusal;
  }

  private static @Nullable Refusal step(Step step, Limits limits) {
    return switch (step) {
      case Step.Look look -> key(look.key(), limits);
      case Step.Make make -> change(make.change(), limits);
      case Step.Call(CommandCall call, _) -> call(call, limits);
      // ControlCodec would decode it as a freeze or a backup
      case Step.Script script when script.words().isEmpty() ->
          RefusalKind.OTHER.with("a script needs words");
      case Step.Script script ->
          either(
              first(script.keys(), limits, SizeCheck::key),
              first(script.words(), limits, SizeCheck::value));
      case Step.OnStrings strings -> step(strings.step(), limits);
      case Step.AsOf timed -> step(timed.step(), limits);
      case Step.Together together -> operation(together.batch(), limits);
      case Step.Alter alter -> either(key(alter.key(), limits), edit(alter, limits));
      case Step.Splice splice -> either(key(splice.key(), limits), value(splice.bytes(), limits));
      case Step.Retime retime -> key(retime.key(), limits);
      case Step.Peek _, Step.Inspect _, Step.AddDecimal _, Step.Copy _ ->
          first(step.keys(), limits, SizeCheck::key);
    };
  }

  private static @Nullable Refusal call(CommandCall call, Limits limits) {
    int longest = 0;
    for (int i = 0; i < call.words().size(); i++) {
      longest = Math.max(longest, call.words().get(i).length());
    }
    if (longest <= Math.min(limits.key(), limits.value())) {
      return null;
    }
    return either(
        first(call.keys(), limits, SizeCheck::key), first(call.words(), limits, SizeCheck::value));
  }

  private static @Nullable Refusal change(Operation.Change change, Limits limits) {
    if (change instanceof Operation.Set set) {
      return either(key(set.key(), limits), value(set.value(), limits));
    }
    return either(
        key(change.key(), limits),
        change instanceof Operation.Append append ? value(append.suffix(), limits) : null);
  }

  /** An element can still be removed after the limit was lowered below the length of its name. */
  private static @Nullable Refusal edit(Step.Alter alter, Limits limits) {
    CollectionType type = alter.type();
    return switch (alter.edit()) {
      case ElementEdit.Put put -> elements(type, put.elements(), limits);
      // Other elements are not single arguments of commands, so the limit never applied to them.
      case ElementEdit.Restore restore ->
          restore.part() == 0 && STORE_ARGUMENTS.contains(type)
              ? elements(type, restore.elements(), limits)
              : null;
      case ElementEdit.Increase increase -> name(type, increase.name(), limits);
      case ElementEdit.IncreaseDecimal increase -> name(type, increase.name(), limits);
      case ElementEdit.Patch patch ->
          patch.part() == 0 && STORE_ARGUMENTS.contains(type)
              ? elements(type, patch.elements(), limits)
              : null;
      case ElementEdit.Remove _, ElementEdit.Take _, ElementEdit.Retime _ -> null;
    };
  }

  private static @Nullable Refusal elements(CollectionType type, List<Element> all, Limits limits) {
    Refusal refusal = null;
    for (int i = 0; refusal == null && i < all.size(); i++) {
      refusal = either(value(all.get(i).value(), limits), name(type, all.get(i).name(), limits));
    }
    return refusal;
  }

  private static @Nullable Refusal checks(List<Operation.Check> checks, Limits limits) {
    return first(checks, limits, (check, max) -> key(check.key(), max));
  }

  private static @Nullable Refusal key(Key key, Limits limits) {
    return key.bytes().length() <= limits.key()
        ? null
        : over(RefusalKind.LARGE_KEY, Database.name(key), limits.key());
  }

  private static @Nullable Refusal value(Bytes value, Limits limits) {
    return over(RefusalKind.LARGE_VALUE, value, limits.value());
  }

  private static @Nullable Refusal name(CollectionType type, Bytes name, Limits limits) {
    return over(
        type == CollectionType.HASH ? RefusalKind.LARGE_FIELD : RefusalKind.LARGE_MEMBER,
        name,
        limits.value());
  }

  private static @Nullable Refusal over(RefusalKind kind, Bytes bytes, int limit) {
    return bytes.length() > limit ? kind.tooLarge(bytes.length(), limit) : null;
  }

  private static @Nullable Refusal either(@Nullable Refusal first, @Nullable Refusal second) {
    return first != null ? first : second;
  }

  private static <T> @Nullable Refusal first(
      List<? extends T> parts, Limits limits, BiFunction<T, Limits, @Nullable Refusal> check) {
    Refusal refusal = null;
    for (int i = 0; refusal == null && i < parts.size(); i++) {
      refusal = check.apply(parts.get(i), limits);
    }
    return refusal;
  }
}
