package dev.memdi.routing.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.routing.ShardCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ScannedSnapshotTest {
  private static final List<String> VALUES = List.of("a", "c", "e");
  private static final List<String> ALL = List.of("a", "b", "c", "d", "e");
  private static final List<String> MEMBERS = List.of("x", "y");

  /** Has one key, or one member, on each page. */
  private static void execute(Request request, Consumer<Outcome> whenDone) {
    Result result =
        switch (request.operation()) {
          case Operation.Scan scan -> page(VALUES, scan.after());
          case Operation.Names names -> page(ALL, names.after());
          case Operation.Elements elements -> members((ElementQuery.Page) elements.query());
          default -> throw new AssertionError(request);
        };
    whenDone.accept(new Outcome.Done(result, Assurance.Stale.WITHOUT_LEADER));
  }

  private static Result page(List<String> keys, Optional<Key> after) {
    List<String> rest =
        keys.stream()
            .filter(key -> after.isEmpty() || Key.utf8(key).compareTo(after.get()) > 0)
            .toList();
    String type = VALUES.contains(rest.getFirst()) ? "" : CollectionType.SET.text();
    return new Result.Page(
        List.of(
            new Result.Entry(
                Key.utf8(rest.getFirst()), Bytes.utf8(type), new Revision(1), Optional.empty())),
        rest.size() > 1);
  }

  private static Result members(ElementQuery.Page query) {
    int next = query.after().isEmpty() ? 0 : 1;
    Element element = new Element(Bytes.utf8(MEMBERS.get(next)), Bytes.EMPTY);
    return new Result.Elements(List.of(element), next == 0);
  }

  @Test
  void snapshotHasAllValuesAndThenAllCollections() {
    ScannedSnapshot copy = new ScannedSnapshot(ScannedSnapshotTest::execute);
    List<String> found = new ArrayList<>();
    boolean[] last = {false};
    while (!last[0]) {
      copy.next(next -> {
        ShardCopy.Next.Page page = (ShardCopy.Next.Page) next;
        for (Result.Entry entry : page.entries()) {
          String key = entry.key().bytes().utf8();
          if (page.collections()) {
            CollectionPart part = CollectionPart.of(entry.value());
            key += (part.first() ? "=" : "+") + part.elements().getFirst().name().utf8();
          }
          found.add(key);
        }
        last[0] = page.last();
      });
    }
    assertThat(found).containsExactly("a", "c", "e", "b=x", "b+y", "d=x", "d+y");
  }

  @Test
  void snapshotIsLostIfNoNodeAnswers() {
    ScannedSnapshot copy =
        new ScannedSnapshot((request, whenDone) -> whenDone.accept(new Outcome.Unknown("")));
    copy.next(next -> assertThat(next).isInstanceOf(ShardCopy.Next.Lost.class));
  }
}
