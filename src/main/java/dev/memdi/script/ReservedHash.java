package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.StepAnswers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A hash in {@link Database#SCRIPTS}, during one run. The first letter of a field tells its kind.
 * The names of keys and fields are a stored format.
 */
record ReservedHash(ScriptKeys keys, Key key) {
  private static final int PAGE = 1000;

  /** Lists the keys, since a restore may have brought some of another number of shards. */
  static void deleteAll(ScriptKeys keys, String name) {
    for (Key key : keys.names(keyOf(name + "{").bytes(), Optional.empty(), HashSlot.SLOTS)) {
      new ReservedHash(keys, key).delete();
    }
  }

  static Key keyOf(String name) {
    return Database.key(Database.SCRIPTS, Bytes.utf8(name));
  }

  static Bytes field(char kind, String name) {
    return Bytes.wrap((kind + name).getBytes(StandardCharsets.ISO_8859_1));
  }

  static String nameOf(Element field) {
    return Arguments.latin1(field.name()).substring(1);
  }

  Optional<Bytes> get(char kind, String name) {
    List<Element> found = read(new ElementQuery.Named(List.of(field(kind, name)))).elements(0);
    return found.isEmpty() ? Optional.empty() : Optional.of(found.getFirst().value());
  }

  /** The fields of a kind, in order. The pages begin small, since long texts may follow. */
  List<Element> all(char kind) {
    List<Element> all = new ArrayList<>();
    for (Bytes after = field(kind, ""); ; after = all.getLast().name()) {
      int limit = Math.clamp(all.size(), 1, PAGE);
      StepAnswers page = read(new ElementQuery.Page(Optional.of(after), limit));
      List<Element> ofKind =
          page.elements(0).stream().filter(field -> field.name().at(0) == kind).toList();
      all.addAll(ofKind);
      if (ofKind.isEmpty() || ofKind.size() < page.elements(0).size() || !page.hasMore(0)) {
        return all;
      }
    }
  }

  long size() {
    return read(new ElementQuery.Size()).counted(0);
  }

  private StepAnswers read(ElementQuery query) {
    return new StepAnswers(
        keys.run(new Step.Inspect(new Operation.Elements(key, CollectionType.HASH, query))));
  }

  /** Throws if there is no space. */
  void put(List<Element> fields) {
    var _ = new StepAnswers(keys.run(step(new ElementEdit.Put(fields, true)))).result(0);
  }

  /** Works while memory is full, so the caller must bound what it adds. */
  void edit(ElementEdit edit) {
    var _ = new StepAnswers(keys.runEvenIfFull(step(edit))).result(0);
  }

  void delete() {
    var _ = new StepAnswers(keys.run(new Step.Make(Operation.Delete.of(key)))).result(0);
  }

  private Step step(ElementEdit edit) {
    return new Step.Alter(key, CollectionType.HASH, edit);
  }
}
