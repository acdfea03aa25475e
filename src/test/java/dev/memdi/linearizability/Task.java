package dev.memdi.linearizability;

import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/**
 * The effect of one call on one shard, at one point between {@code began} and {@code ended}. These
 * are positions in the history, and an optional task never ends. {@code from} and {@code until} are
 * their times. {@code stamped} is the latest time at which the leader can have stamped the task's
 * TTLs.
 */
final class Task {
  final ClientCall call;
  final int began;
  final int ended;
  final long from;
  final long until;
  final long stamped;
  final List<CallPart> parts;

  /** The keys of the parts, ascending; what follows is aligned with them. */
  final int[] keys;

  final Precondition[] demands;

  /** The lowest revision of the key that this task saw or made, or UNTOLD: it can't come later. */
  private final long[] lowest;

  /** The revision that this task gave the key, or UNTOLD. */
  final long[] made;

  /** Whether the key's value, or its TTL, after the task depends on the one before it. */
  private final boolean[] carriesValue;

  private final boolean[] carriesLife;

  /** One bit for each key, modulo 64: tasks without a common bit have no key in common. */
  final long mask;

  /** Whether all it does is to see. */
  final boolean observes;

  private Task(
      ClientCall call,
      int began,
      int ended,
      long from,
      long until,
      long stamped,
      List<CallPart> parts) {
    this.call = call;
    this.began = began;
    this.ended = ended;
    this.from = from;
    this.until = until;
    this.stamped = stamped;
    this.parts = List.copyOf(parts);
    this.keys = keys(parts);
    this.demands = new Precondition[keys.length];
    this.lowest = new long[keys.length];
    this.made = new long[keys.length];
    this.carriesValue = new boolean[keys.length];
    this.carriesLife = new boolean[keys.length];
    long bits = 0;
    for (int i = 0; i < keys.length; i++) {
      List<CallPart> local = on(keys[i]);
      demands[i] = Precondition.of(local);
      made[i] = made(local, keys[i]);
      lowest[i] = demands[i].revision() != CallPart.UNTOLD ? demands[i].revision() : made[i];
      carriesValue[i] = carries(local, Task::carriesValue);
      carriesLife[i] = carries(local, Task::carriesLife);
      bits |= 1L << keys[i]; // Java shifts modulo 64
    }
    this.mask = bits;
    this.observes = parts.stream().noneMatch(Task::mayChange);
  }

  static Task required(ClientCall call, List<CallPart> parts) {
    return new Task(
        call,
        call.began(),
        call.ended(),
        call.invokedAt(),
        call.completedAt(),
        call.completedAt(),
        parts);
  }

  static Task optional(ClientCall call, List<CallPart> parts) {
    boolean answered = call.outcome().isPresent() && tells(parts);
    long stamped = answered ? call.completedAt() : ClientCall.NEVER;
    return new Task(
        call,
        call.began(),
        ClientCall.NEVER_ENDED,
        call.invokedAt(),
        ClientCall.NEVER,
        stamped,
        parts);
  }

  /** Returns this task with new parts, and known to have taken effect by {@code position}. */
  Task by(int position, long time, List<CallPart> parts) {
    return new Task(call, began, position, from, time, Math.min(stamped, time), parts);
  }

  Task with(List<CallPart> parts) {
    return new Task(call, began, ended, from, until, stamped, parts);
  }

  Task numbered(IntUnaryOperator anew) {
    return with(parts.stream().map(part -> part.numbered(anew)).toList());
  }

  boolean required() {
    return ended != ClientCall.NEVER_ENDED;
  }

  long lowest(int key) {
    int i = place(key);
    return i < 0 ? CallPart.UNTOLD : lowest[i];
  }

  /**
   * Whether the key's state after the task depends on its state before, given that the task was
   * possible there. {@code mortal} is true if the key ever has a TTL.
   */
  boolean carries(int key, boolean mortal) {
    int i = place(key);
    return i >= 0 && (carriesValue[i] || (mortal && carriesLife[i]));
  }

  /** Where {@code key} stands in {@link #keys}; negative if it doesn't. */
  int place(int key) {
    return java.util.Arrays.binarySearch(keys, key);
  }

  /** The parts that concern {@code key}, in order. */
  List<CallPart> on(int key) {
    List<CallPart> local = new ArrayList<>(parts.size());
    for (CallPart part : parts) {
      if (part.keys().contains(key)) {
        local.add(part);
      }
    }
    return local;
  }

  private static int[] keys(List<CallPart> parts) {
    TreeSet<Integer> keys = new TreeSet<>();
    parts.forEach(part -> keys.addAll(part.keys()));
    return keys.stream().mapToInt(Integer::intValue).toArray();
  }

  private static long made(List<CallPart> local, int key) {
    long made = CallPart.UNTOLD;
    for (CallPart part : local) {
      made =
          switch (part) {
            case CallPart.Change change -> change.revision();
            case CallPart.Edit edit when edit.revision() != CallPart.UNTOLD -> edit.revision();
            case CallPart.Copy copy when copy.changes(key) -> copy.revision();
            default -> made; // all changes of a task have one revision
          };
    }
    return made;
  }

  private static boolean tells(List<CallPart> parts) {
    return parts.stream()
        .anyMatch(part ->
            switch (part) {
              case CallPart.Change change -> change.result() != null;
              case CallPart.Edit edit -> edit.result() != null;
              case CallPart.Copy copy -> copy.result() != null;
              default -> false;
            });
  }

  static boolean mayChange(CallPart part) {
    return switch (part) {
      case CallPart.Change change ->
          !(change.result() instanceof Result.Deleted deleted && !deleted.existed());
      case CallPart.Edit _, CallPart.Copy _, CallPart.Attempt _ -> true;
      case CallPart.Check _, CallPart.Look _, CallPart.Population _, CallPart.Denied _ -> false;
    };
  }

  /** After a copy or an attempt, a key's state may depend on any other key of the task. */
  private static boolean carries(List<CallPart> local, Predicate<CallPart.Change> how) {
    if (local.stream()
        .anyMatch(part -> part instanceof CallPart.Copy || part instanceof CallPart.Attempt)) {
      return true;
    }
    List<CallPart> changing =
        local.stream()
            .filter(part -> part instanceof CallPart.Change || part instanceof CallPart.Edit)
            .toList();
    return !changing.isEmpty()
        && changing.stream()
            .allMatch(part -> !(part instanceof CallPart.Change change) || how.test(change));
  }

  /** A change with a known result determines the value before it. */
  private static boolean carriesValue(CallPart.Change part) {
    return part.result() == null
        && (part.change() instanceof Operation.Increment
            || part.change() instanceof Operation.Append);
  }

  private static boolean carriesLife(CallPart.Change part) {
    return switch (part.change()) {
      case Operation.Set set -> set.expiry() instanceof Expiry.Keep;
      case Operation.Delete delete -> false;
      case Operation.Increment increment -> true;
      case Operation.Append append -> true;
    };
  }

  @Override
  public String toString() {
    return "#" + call.id() + " " + parts;
  }
}
