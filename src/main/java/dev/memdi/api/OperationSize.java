package dev.memdi.api;

import java.util.List;
import java.util.function.ToIntFunction;

/** Estimates the memory that a pending operation takes; never less than its keys and values. */
@Internal
public final class OperationSize {
  private static final int BASE = 48;

  private OperationSize() {}

  public static int of(Operation operation) {
    return switch (operation) {
      case Operation.Get get -> BASE + get.key().bytes().length();
      case Operation.GetVersions get -> BASE + get.key().bytes().length();
      case Operation.Contains contains -> BASE + contains.key().bytes().length();
      case Operation.GetMany many -> BASE + sum(many.keys(), k -> 8 + k.bytes().length());
      case Operation.UnchangedSince read -> of(new Operation.GetMany(read.keys()));
      case Operation.Scan scan -> BASE + scan.prefix().length();
      case Operation.Names names -> BASE + names.prefix().length();
      case Operation.Count count -> BASE + count.prefix().length();
      case Operation.ReadEach(List<Operation.Read> reads) -> BASE + sum(reads, OperationSize::of);
      case Operation.Elements read -> BASE + read.key().bytes().length() + of(read.query());
      case Operation.Call(CommandCall call) -> BASE + ofNames(call.words());
      case Operation.Set set ->
          BASE + set.key().bytes().length() + set.value().length() + of(set.condition());
      case Operation.Delete delete -> BASE + delete.key().bytes().length() + of(delete.condition());
      case Operation.Increment increment -> BASE + increment.key().bytes().length();
      case Operation.Append append ->
          BASE + append.key().bytes().length() + append.suffix().length();
      case Operation.SetMany many -> BASE + sum(many.sets(), OperationSize::of);
      case SetRun run -> BASE + run.sizeInBytes();
      case Operation.Exec exec -> of(exec.steps());
      case Operation.Coordination(Bytes message) -> BASE + message.length();
      case Operation.Fetch(Bytes query) -> BASE + query.length();
      case Operation.Batch batch ->
          BASE + ofChecks(batch.checks()) + sum(batch.changes(), OperationSize::of);
      case Operation.Steps steps ->
          BASE + ofChecks(steps.checks()) + sum(steps.steps(), OperationSize::of);
    };
  }

  private static int ofChecks(List<Operation.Check> checks) {
    return sum(checks, c -> BASE + c.key().bytes().length() + of(c.condition()));
  }

  public static int of(Step step) {
    return switch (step) {
      case Step.Make(Operation.Change change) -> of(change);
      case Step.Together(Operation.Batch batch) -> of(batch);
      case Step.Splice splice -> BASE + splice.key().bytes().length() + splice.bytes().length();
      case Step.Inspect(Operation.Elements read) -> of(read);
      case Step.Alter alter -> BASE + alter.key().bytes().length() + of(alter.edit());
      case Step.OnStrings(Step inner) -> of(inner);
      case Step.Call call -> BASE + ofNames(call.call().words());
      case Step.Script script ->
          BASE
              + ofNames(script.words())
              + sum(script.keys(), key -> BASE + key.bytes().length())
              + of(script.allowed());
      case Step.AsOf asOf -> of(asOf.step());
      default -> BASE + sum(step.keys(), k -> BASE + k.bytes().length());
    };
  }

  private static int of(Step.Script.Allowed allowed) {
    return allowed.isAll()
        ? 0
        : ofNames(allowed.read())
            + ofNames(allowed.write())
            + ofNames(allowed.publish())
            + allowed.commands().length();
  }

  private static int of(ElementQuery query) {
    return query instanceof ElementQuery.Named(List<Bytes> names) ? ofNames(names) : BASE;
  }

  private static int of(ElementEdit edit) {
    return switch (edit) {
      case ElementEdit.Put put -> ofElements(put.elements());
      case ElementEdit.Restore restore -> ofElements(restore.elements());
      case ElementEdit.Patch patch -> ofElements(patch.elements()) + ofNames(patch.removed());
      case ElementEdit.Remove(List<Bytes> names) -> ofNames(names);
      case ElementEdit.Take ignored -> BASE;
      case ElementEdit.Retime ignored -> BASE;
      case ElementEdit.Increase increase -> BASE + increase.name().length();
      case ElementEdit.IncreaseDecimal increase -> BASE + increase.name().length();
    };
  }

  private static int ofElements(List<Element> elements) {
    return sum(elements, e -> BASE + e.name().length() + e.value().length());
  }

  private static int ofNames(List<Bytes> names) {
    int sum = 0;
    for (int i = 0; i < names.size(); i++) {
      sum += BASE + names.get(i).length();
    }
    return sum;
  }

  private static int of(Condition condition) {
    return switch (condition) {
      case Condition.Holds(Bytes value) -> value.length();
      case Condition.Seen(Context context) -> context.bytes().length();
      default -> 8;
    };
  }

  /** Streams would take longer than the rest of the work, and every write is measured. */
  private static <T> int sum(List<T> parts, ToIntFunction<T> size) {
    int sum = 0;
    for (int i = 0; i < parts.size(); i++) {
      sum += size.applyAsInt(parts.get(i));
    }
    return sum;
  }
}
