package dev.memdi.linearizability;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Checks that revisions behave like indices of a shard's log:
 *
 * <ul>
 *   <li>A later read of a key never sees a smaller revision, and a key has one value at each
 *       revision.
 *   <li>A write has a larger revision than any that a client saw in its shard before the write was
 *       invoked.
 *   <li>No two writes of a shard have the same revision.
 * </ul>
 *
 * <p>This check is cheap and easy to explain. It detects two leaders or a rewritten log even where
 * the values show nothing.
 */
final class RevisionOrder {
  private final List<Task> tasks;
  private final KeyNumbering universe;

  /** The newest revision that was shown, by the shard and by the key. */
  private final Map<Integer, Shown> newestOfShard = new HashMap<>();

  private final Map<Integer, Shown> newestOfKey = new HashMap<>();
  private final Map<Made, Task> makers = new HashMap<>();
  private final Map<At, Held> values = new HashMap<>();

  private record Shown(long revision, Task by) {}

  private record Made(int shard, long revision) {}

  private record At(int key, long revision) {}

  private record Held(Bytes value, Task by) {}

  private RevisionOrder(List<Task> tasks, KeyNumbering universe) {
    this.tasks = tasks;
    this.universe = universe;
  }

  static Optional<Contradiction> judge(List<Task> tasks, KeyNumbering universe) {
    return new RevisionOrder(tasks, universe).judge();
  }

  private Optional<Contradiction> judge() {
    List<Task> required = new ArrayList<>(tasks.stream().filter(Task::required).toList());
    required.sort(Comparator.comparingInt(task -> task.began));
    PriorityQueue<Task> running = new PriorityQueue<>(Comparator.comparingInt(task -> task.ended));
    for (Task task : required) {
      while (!running.isEmpty() && running.peek().ended < task.began) {
        remember(running.remove());
      }
      running.add(task);
      Optional<Contradiction> broken = seen(task).or(() -> made(task)).or(() -> held(task));
      if (broken.isPresent()) {
        return broken;
      }
    }
    return Optional.empty();
  }

  private Optional<Contradiction> seen(Task task) {
    for (int key : task.keys) {
      Shown before = newestOfKey.get(key);
      long lowest = task.lowest(key);
      if (lowest != CallPart.UNTOLD && before != null && lowest < before.revision()) {
        return broken(before.by(), task, "after a revision of a key, an older one is shown");
      }
    }
    return Optional.empty();
  }

  private Optional<Contradiction> made(Task task) {
    Map<Integer, Long> revisions = new HashMap<>();
    for (int i = 0; i < task.keys.length; i++) {
      int shard = universe.shard(task.keys[i]);
      Shown before = newestOfShard.get(shard);
      long made = task.made[i];
      if (made == CallPart.UNTOLD) {
        continue;
      } else if (revisions.getOrDefault(shard, made) != made) {
        return broken(task, task, "one write to a shard has two revisions");
      } else if (before != null && before.revision() >= made) {
        return broken(before.by(), task, "revisions go backwards within a shard");
      }
      Task maker = makers.putIfAbsent(new Made(shard, made), task);
      if (maker != null && maker != task) {
        return broken(maker, task, "two writes to a shard have one revision");
      }
      revisions.put(shard, made);
    }
    return Optional.empty();
  }

  private Optional<Contradiction> held(Task task) {
    for (int key : task.keys) {
      CallPart last = task.on(key).getLast(); // no call saw its earlier values
      Bytes value =
          switch (last) {
            case CallPart.Look(int k, Result.Found found, boolean whole, long r) when whole ->
                found.value();
            case CallPart.Change(int k, Operation.Set set, var result, long r) -> set.value();
            case CallPart.Change(int k, var change, Result.Updated updated, long r) ->
                updated.value();
            case CallPart.Edit(int k, var step, Result.Updated updated, long r) -> updated.value();
            default -> null;
          };
      long revision =
          last instanceof CallPart.Look look ? look.revision() : task.made[task.place(key)];
      if (value != null && revision != CallPart.UNTOLD) {
        Held before = values.putIfAbsent(new At(key, revision), new Held(value, task));
        if (before != null && !before.value().equals(value)) {
          return broken(before.by(), task, "a key has two values at one revision");
        }
      }
    }
    return Optional.empty();
  }

  private void remember(Task task) {
    for (int i = 0; i < task.keys.length; i++) {
      long shown = Math.max(task.made[i], task.lowest(task.keys[i]));
      if (shown != CallPart.UNTOLD) {
        newestOfShard.merge(
            universe.shard(task.keys[i]), new Shown(shown, task), RevisionOrder::newer);
        newestOfKey.merge(task.keys[i], new Shown(shown, task), RevisionOrder::newer);
      }
    }
  }

  private static Shown newer(Shown one, Shown other) {
    return other.revision() > one.revision() ? other : one;
  }

  private Optional<Contradiction> broken(Task one, Task other, String reason) {
    Set<Key> keys =
        IntStream.concat(IntStream.of(one.keys), IntStream.of(other.keys))
            .mapToObj(universe::key)
            .collect(Collectors.toSet());
    return Optional.of(new Contradiction(keys, List.of(one.call, other.call), reason));
  }
}
