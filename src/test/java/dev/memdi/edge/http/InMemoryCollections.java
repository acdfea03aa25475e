package dev.memdi.edge.http;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The hashes and sets of {@link InMemoryRouter}, beside its values. */
public final class InMemoryCollections {
  private record Collection(CollectionType type, TreeMap<Bytes, Bytes> elements) {}

  private final Map<Key, Collection> table = new HashMap<>();
  private long revision;

  /** Adds an element with the value 1. */
  public void add(String key, CollectionType type, String name) {
    Element element = new Element(Bytes.utf8(name), Bytes.utf8("1"));
    write(new Step.Alter(Key.utf8(key), type, new ElementEdit.Put(List.of(element), true)));
  }

  /** The keys with their types, in no order. */
  List<Result.Entry> names(Bytes prefix) {
    List<Result.Entry> names = new ArrayList<>();
    table.forEach((key, held) -> {
      if (key.bytes().startsWith(prefix)) {
        Bytes type = Bytes.utf8(held.type.text());
        names.add(new Result.Entry(key, type, new Revision(revision), Optional.empty()));
      }
    });
    return names;
  }

  private Optional<Result> wrongType(Key key, CollectionType type) {
    return Optional.ofNullable(table.get(key))
        .filter(held -> held.type != type)
        .map(held -> new Result.Failed(Refusal.Invalid.wrongType(key, held.type)));
  }

  private TreeMap<Bytes, Bytes> elements(Key key, CollectionType type) {
    return table.getOrDefault(key, new Collection(type, new TreeMap<>())).elements;
  }

  Result read(Operation.Elements read) {
    return wrongType(read.key(), read.type())
        .orElseGet(() -> read(elements(read.key(), read.type()), read.query()));
  }

  private static Result read(TreeMap<Bytes, Bytes> elements, ElementQuery query) {
    List<Element> found = new ArrayList<>();
    return switch (query) {
      case ElementQuery.Size _ -> new Result.Counted(elements.size());
      case ElementQuery.Named named -> {
        for (Bytes name : named.names()) {
          Optional.ofNullable(elements.get(name)).ifPresent(v -> found.add(new Element(name, v)));
        }
        yield new Result.Elements(found, false);
      }
      case ElementQuery.Page(Optional<Bytes> after, int limit) -> {
        elements.forEach((name, value) -> {
          if (after.isEmpty() || name.compareTo(after.get()) > 0) {
            found.add(new Element(name, value));
          }
        });
        yield new Result.Elements(
            found.subList(0, Math.min(limit, found.size())), found.size() > limit);
      }
      case ElementQuery.All _, ElementQuery.Memory _, ElementQuery.Sample _ ->
          throw new IllegalArgumentException("HTTP does not ask for this: " + query);
    };
  }

  Result write(Operation.Steps steps) {
    revision++;
    return new Result.Many(
        steps.steps().stream()
            .map(step -> {
              Step.Alter alter = (Step.Alter) step;
              return wrongType(alter.key(), alter.type()).orElseGet(() -> write(alter));
            })
            .toList());
  }

  private Result write(Step.Alter alter) {
    TreeMap<Bytes, Bytes> elements = elements(alter.key(), alter.type());
    int before = elements.size();
    Result result =
        switch (alter.edit()) {
          case ElementEdit.Put put -> {
            put.elements().forEach(element -> elements.put(element.name(), element.value()));
            yield new Result.Counted(elements.size() - before);
          }
          case ElementEdit.Remove remove -> {
            remove.names().forEach(elements::remove);
            yield new Result.Counted(before - elements.size());
          }
          case ElementEdit.Increase(Bytes name, long delta) ->
              increase(alter.key(), elements, name, delta);
          case ElementEdit.Retime _ -> new Result.Counted(before > 0 ? 1 : 0);
          case ElementEdit.Take _,
              ElementEdit.IncreaseDecimal _,
              ElementEdit.Restore _,
              ElementEdit.Patch _ ->
              throw new IllegalArgumentException("HTTP does not do this: " + alter);
        };
    if (elements.isEmpty()) {
      table.remove(alter.key());
    } else {
      table.put(alter.key(), new Collection(alter.type(), elements));
    }
    return result;
  }

  private Result increase(Key key, TreeMap<Bytes, Bytes> elements, Bytes name, long delta) {
    try {
      long number = Long.parseLong(elements.getOrDefault(name, Bytes.utf8("0")).utf8());
      Bytes sum = Bytes.utf8(Long.toString(Math.addExact(number, delta)));
      elements.put(name, sum);
      return new Result.Updated(sum, new Revision(revision));
    } catch (NumberFormatException e) {
      return new Result.Failed(new Refusal.NotAnInteger(key));
    } catch (ArithmeticException e) {
      return new Result.Failed(new Refusal.Overflow(key));
    }
  }
}
