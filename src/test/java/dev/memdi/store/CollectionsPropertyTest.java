package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.testing.FewerTries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/** Hashes and sets beside plain maps, on one replica and on others that were built from it. */
@AddLifecycleHook(FewerTries.class)
class CollectionsPropertyTest {
  private static final List<String> KEYS = List.of("a", "b", "c", "d");

  /** The content of a key: the text of a string, or the elements of a collection. */
  private record Held(Optional<CollectionType> type, String text, TreeMap<Bytes, Bytes> elements) {}

  private final Map<String, Held> model = new TreeMap<>();
  private Random random = new Random();

  @Property(tries = 100)
  void collectionsAreMaps(@ForAll long seed, @ForAll @IntRange(min = 1, max = 120) int writes) {
    random = new Random(seed);
    model.clear();
    TestShard shard = new TestShard();
    TestShard replayed = new TestShard();
    TestShard restored = new TestShard();
    int captureAt = random.nextInt(writes);
    for (int i = 0; i < writes; i++) {
      List<Step> steps = new ArrayList<>();
      List<Object> expected = new ArrayList<>();
      int most = 1 + random.nextInt(4);
      for (int step = 0; step < most; step++) {
        expected.add(step(steps));
      }
      Operation.Steps write = new Operation.Steps(List.of(), steps);
      Outcome outcome = shard.apply(write);
      assertThat(told(outcome)).as("%s", steps).isEqualTo(expected);
      assertThat(replayed.apply(write)).isEqualTo(outcome);
      if (i > captureAt) {
        assertThat(restored.apply(write)).isEqualTo(outcome);
      }
      if (i == captureAt) {
        restored = shard.copy(StoreRules.SOUND);
      }
      check(shard);
    }
    check(restored);
    assertThat(StateMachines.digest(replayed.state)).isEqualTo(StateMachines.digest(shard.state));
    assertThat(StateMachines.digest(restored.state)).isEqualTo(StateMachines.digest(shard.state));
    assertThat(restored.state.footprint()).isEqualTo(shard.state.footprint());
    assertThat(restored.state.bytes()).isEqualTo(shard.state.bytes());
    for (String key : KEYS) {
      shard.apply(Operation.Delete.of(key(key)));
    }
    assertThat(shard.state.footprint()).isZero();
  }

  /** Adds a random step, does it to the model, and returns what it should answer. */
  private Object step(List<Step> steps) {
    String name = KEYS.get(random.nextInt(KEYS.size()));
    CollectionType type = random.nextBoolean() ? CollectionType.HASH : CollectionType.SET;
    Held held = model.get(name);
    int kind = random.nextInt(13);
    switch (kind) {
      case 0 -> {
        steps.add(new Step.Make(Operation.Set.of(key(name), bytes("text"))));
        model.put(name, new Held(Optional.empty(), "text", new TreeMap<>()));
        return "written";
      }
      case 1 -> {
        steps.add(new Step.Make(Operation.Delete.of(key(name))));
        return model.remove(name) != null;
      }
      case 2 -> {
        String to = KEYS.get(random.nextInt(KEYS.size()));
        boolean move = random.nextBoolean();
        steps.add(new Step.Copy(key(name), key(to), move, true));
        if (held == null) {
          return "condition";
        }
        if (move) {
          model.remove(name);
        }
        model.put(to, new Held(held.type, held.text, new TreeMap<>(held.elements)));
        return "written";
      }
      case 3 -> {
        steps.add(new Step.Retime(key(name), Optional.of(Duration.ofHours(1)), Step.When.ALWAYS));
        return held == null ? "condition" : "written";
      }
      default -> {
        return stepOnElements(steps, kind, name, type);
      }
    }
  }

  private Object stepOnElements(List<Step> steps, int kind, String name, CollectionType type) {
    Held held = model.get(name);
    boolean wrong = held != null && !held.type.equals(Optional.of(type));
    TreeMap<Bytes, Bytes> elements = wrong || held == null ? new TreeMap<>() : held.elements;
    switch (kind) {
      case 4 -> {
        steps.add(new Step.Alter(key(name), type, new ElementEdit.Increase(bytes("n"), 3)));
        if (wrong) {
          return "wrong type";
        }
        Bytes before = elements.get(bytes("n"));
        if (before != null && !before.utf8().matches("-?[0-9]+")) {
          return "not a number";
        }
        long sum = (before == null ? 0 : Long.parseLong(before.utf8())) + 3;
        elements.put(bytes("n"), bytes(Long.toString(sum)));
        model.put(name, new Held(Optional.of(type), "", elements));
        return Long.toString(sum);
      }
      case 5, 6 -> {
        List<Bytes> names = names();
        steps.add(new Step.Alter(key(name), type, new ElementEdit.Remove(names)));
        if (wrong) {
          return "wrong type";
        }
        long removed = names.stream().filter(one -> elements.remove(one) != null).count();
        dropIfEmpty(name, elements);
        return removed;
      }
      case 7 -> {
        // takes all of them, whichever are chosen first
        ElementQuery.Sample all = new ElementQuery.Sample(random.nextLong(), 10_000, true);
        steps.add(new Step.Alter(key(name), type, new ElementEdit.Take(all)));
        if (wrong) {
          return "wrong type";
        }
        List<Element> taken = list(elements);
        elements.clear();
        dropIfEmpty(name, elements);
        return taken;
      }
      case 8 -> {
        steps.add(
            new Step.Inspect(new Operation.Elements(key(name), type, new ElementQuery.All(true))));
        return wrong ? "wrong type" : list(elements);
      }
      case 9 -> {
        Optional<Duration> ttl = Optional.of(Duration.ofHours(1)).filter(_ -> random.nextBoolean());
        steps.add(new Step.Alter(key(name), type, new ElementEdit.Retime(ttl)));
        return wrong ? "wrong type" : held == null ? 0L : 1L;
      }
      default -> {
        boolean replace = random.nextBoolean();
        List<Element> put = new ArrayList<>();
        names().forEach(one -> put.add(new Element(one, bytes("v" + random.nextInt(3)))));
        steps.add(new Step.Alter(key(name), type, new ElementEdit.Put(put, replace)));
        if (wrong) {
          return "wrong type";
        }
        long before = elements.size();
        for (Element element : put) {
          elements.merge(element.name(), element.value(), (old, given) -> replace ? given : old);
        }
        model.put(name, new Held(Optional.of(type), "", elements));
        return elements.size() - before;
      }
    }
  }

  private void dropIfEmpty(String name, TreeMap<Bytes, Bytes> elements) {
    if (elements.isEmpty()) {
      model.remove(name);
    }
  }

  private List<Bytes> names() {
    List<Bytes> names = new ArrayList<>();
    int most = random.nextInt(20) == 0 ? 200 : 4;
    for (int i = random.nextInt(most); i >= 0; i--) {
      names.add(bytes("f" + random.nextInt(most * 3)));
    }
    return names;
  }

  private static List<Element> list(Map<Bytes, Bytes> elements) {
    return elements.entrySet().stream()
        .map(entry -> new Element(entry.getKey(), entry.getValue()))
        .toList();
  }

  private static List<Object> told(Outcome outcome) {
    Result.Many many = (Result.Many) ((Outcome.Done) outcome).result();
    return many.results().stream().map(CollectionsPropertyTest::told).toList();
  }

  private static Object told(Result result) {
    return switch (result) {
      case Result.Written _ -> "written";
      case Result.Deleted deleted -> deleted.existed();
      case Result.Counted(long number) -> number;
      case Result.Updated updated -> updated.value().utf8();
      case Result.Elements(List<Element> elements, _) -> elements;
      case Result.Failed(Refusal.Invalid invalid) when invalid.isWrongType() -> "wrong type";
      case Result.Failed(Refusal.ConditionFailed _) -> "condition";
      case Result.Failed(Refusal.NotAnInteger _) -> "not a number";
      default -> result;
    };
  }

  /** Reads everything, and compares. */
  private void check(TestShard shard) {
    assertThat(shard.state.keys()).isEqualTo(model.size());
    for (String name : KEYS) {
      Held held = model.get(name);
      String type =
          shard.state.read(new Operation.Contains(key(name)), 0) instanceof Result.Found found
              ? found.value().utf8()
              : "none";
      assertThat(type)
          .isEqualTo(held == null ? "none" : held.type.map(CollectionType::text).orElse(""));
      if (held != null && held.type.isPresent()) {
        assertThat(read(shard, name, held, new ElementQuery.All(true)))
            .isEqualTo(new Result.Elements(list(held.elements), false));
        assertThat(read(shard, name, held, new ElementQuery.Size()))
            .isEqualTo(new Result.Counted(held.elements.size()));
        assertThat(paged(shard, name, held)).isEqualTo(list(held.elements));
      }
    }
  }

  private static Result read(TestShard shard, String name, Held held, ElementQuery query) {
    return shard.state.read(
        new Operation.Elements(key(name), held.type.orElseThrow(), query),
        0,
        50,
        1 << 20,
        Long.MAX_VALUE);
  }

  private static List<Element> paged(TestShard shard, String name, Held held) {
    List<Element> all = new ArrayList<>();
    Optional<Bytes> after = Optional.empty();
    while (true) {
      Result.Elements page =
          (Result.Elements) read(shard, name, held, new ElementQuery.Page(after, 3));
      all.addAll(page.elements());
      if (!page.more()) {
        return all;
      }
      after = Optional.of(page.elements().getLast().name());
    }
  }
}
