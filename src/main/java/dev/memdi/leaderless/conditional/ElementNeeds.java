package dev.memdi.leaderless.conditional;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.ElementCells;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Which elements of collections a conditional write depends on. */
public final class ElementNeeds {
  /** An element that may not exist. */
  record ElementId(Key key, CollectionType type, Bytes name) {
    Key inTable() {
      return TableKeys.element(key, type, name);
    }
  }

  private ElementNeeds() {}

  private static Stream<Step> steps(Operation.Write write) {
    return switch (write) {
      case Operation.Exec _, Operation.Coordination _, SetRun _ ->
          throw new IllegalArgumentException("there is no coordinator without leaders");
      case Operation.Steps all -> all.steps().stream().flatMap(ElementNeeds::parts);
      case Operation.Batch batch -> parts(new Step.Together(batch));
      case Operation.SetMany many -> many.sets().stream().map(Step.Make::new);
      case Operation.Change change -> Stream.of(new Step.Make(change));
    };
  }

  /** The steps that change elements. */
  static Stream<Step.Alter> edits(Operation.Write write) {
    return steps(write).filter(Step.Alter.class::isInstance).map(Step.Alter.class::cast);
  }

  private static Stream<Step> parts(Step step) {
    return switch (step) {
      case Step.OnStrings(Step inner) -> parts(inner);
      case Step.AsOf(_, Step inner) -> parts(inner);
      case Step.Together(Operation.Batch batch) -> batch.changes().stream().map(Step.Make::new);
      default -> Stream.of(step);
    };
  }

  /** The elements that a write names. */
  static Stream<ElementId> named(Operation.Write write) {
    return steps(write)
        .flatMap(step ->
            switch (step) {
              case Step.Alter alter -> rows(alter.key(), alter.type(), names(alter.edit()));
              case Step.Inspect(var read) when read.query() instanceof ElementQuery.Named named ->
                  rows(read.key(), read.type(), named.names());
              default -> Stream.empty();
            });
  }

  private static Stream<ElementId> rows(Key key, CollectionType type, List<Bytes> names) {
    return names.stream().map(name -> new ElementId(key, type, name));
  }

  private static List<Bytes> names(ElementEdit edit) {
    return switch (edit) {
      case ElementEdit.Put put -> put.elements().stream().map(Element::name).toList();
      case ElementEdit.Remove(List<Bytes> names) -> names;
      case ElementEdit.Take _, ElementEdit.Retime _, ElementEdit.Restore _, ElementEdit.Patch _ ->
          List.of();
      case ElementEdit.Increase increase -> List.of(increase.name());
      case ElementEdit.IncreaseDecimal increase -> List.of(increase.name());
    };
  }

  /** The rows that a write depends on, as far as it names them. */
  public static Stream<Key> rows(Operation.Write write) {
    return Stream.concat(
        write.keys().stream().map(TableKeys::of), named(write).map(ElementId::inTable));
  }

  /**
   * Whether a write may read, copy or delete any element, so that its replica needs them all.
   *
   * @param table knows which keys hold collections
   */
  static boolean dependsOnAll(Operation.Write write, KeyTable table) {
    return steps(write).anyMatch(ElementNeeds::mayReadAny)
        || write.keys().stream()
            .filter(key -> needsAll(write, key))
            .anyMatch(key -> mayBeCollection(table, key));
  }

  /** Its deletion may have arrived before those of its elements. */
  private static boolean mayBeCollection(KeyTable table, Key key) {
    return table.get(TableKeys.of(key)).stream().anyMatch(Version::isHeader)
        || ElementCells.any(table.contents(), key).isPresent();
  }

  private static boolean mayReadAny(Step step) {
    return switch (step) {
      case Step.Alter alter -> alter.edit() instanceof ElementEdit.Take;
      case Step.Inspect inspect -> !(inspect.read().query() instanceof ElementQuery.Named);
      default -> false;
    };
  }

  /** The sample to take, if a write does nothing else. */
  static Optional<Step.Alter> take(Operation.Write write) {
    return write instanceof Operation.Steps all
            && all.steps().size() == 1
            && all.checks().stream()
                .allMatch(check -> check.condition() instanceof Condition.Always)
            && all.steps().getFirst() instanceof Step.Alter alter
            && alter.edit() instanceof ElementEdit.Take
        ? Optional.of(alter)
        : Optional.empty();
  }

  /** Whether it lists or watches the elements of a key, or may remove the last one. */
  static boolean needsAll(Operation.Write write, Key key) {
    return watches(write, key)
        || steps(write)
            .filter(step -> step.keys().contains(key))
            .anyMatch(step -> mayReadAny(step) || mayRemove(step));
  }

  private static boolean mayRemove(Step step) {
    return switch (step) {
      case Step.Alter alter -> alter.edit() instanceof ElementEdit.Remove;
      case Step.Make(Operation.Set _), Step.Make(Operation.Delete _), Step.Copy _ -> true;
      case Step.Retime(_, var ttl, _) -> ttl.filter(left -> !left.isPositive()).isPresent();
      default -> false;
    };
  }

  /**
   * Whether a write depends on the revision of a key. A collection's revision covers its elements.
   */
  static boolean watches(Operation.Write write, Key key) {
    return checks(write)
        .anyMatch(
            check -> check.key().equals(key) && check.condition() instanceof Condition.AtRevision);
  }

  /** In their order. */
  static Stream<Step.Copy> copies(Operation.Write write) {
    return steps(write)
        .flatMap(step -> step instanceof Step.Copy copy ? Stream.of(copy) : Stream.empty());
  }

  private static Stream<Operation.Check> checks(Operation.Write write) {
    Stream<Operation.Check> own =
        switch (write) {
          case Operation.Steps all ->
              Stream.concat(
                  all.checks().stream(),
                  all.steps().stream()
                      .flatMap(step ->
                          step instanceof Step.Together(Operation.Batch batch)
                              ? batch.checks().stream()
                              : Stream.empty()));
          case Operation.Batch batch -> batch.checks().stream();
          default -> Stream.empty();
        };
    Stream<Operation.Check> ofChanges =
        steps(write)
            .flatMap(step ->
                switch (step) {
                  case Step.Make(Operation.Set set) ->
                      Stream.of(new Operation.Check(set.key(), set.condition()));
                  case Step.Make(Operation.Delete delete) ->
                      Stream.of(new Operation.Check(delete.key(), delete.condition()));
                  default -> Stream.empty();
                });
    return Stream.concat(own, ofChanges);
  }
}
