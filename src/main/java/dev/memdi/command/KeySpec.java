package dev.memdi.command;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the keys among the arguments of a command. It never fails: for invalid arguments it finds
 * fewer keys, and the command reports the error.
 *
 * @param first the position of the first key, as {@code COMMAND INFO} tells it; 0 if there is none
 * @param last that of the last one, from the end if negative
 * @param step the distance between two keys
 * @param isMovable whether these three numbers do not tell all keys
 * @param finder gives the keys, with ascending positions
 */
public record KeySpec(
    int first, int last, int step, boolean isMovable, Function<List<Bytes>, List<Use>> finder) {
  public static final KeySpec NONE = new KeySpec(0, 0, 0, false, _ -> List.of());
  public static final KeySpec ONE = at(1, Access.READ_WRITE);
  public static final KeySpec ALL = range(1, -1, 1, Access.READ_WRITE);

  /** The permissions that a key needs. A write that returns data of the key needs both. */
  public enum Access {
    READ,
    WRITE,
    READ_WRITE
  }

  /** A key of a request. */
  public record Use(int position, Access access) {}

  public static KeySpec at(int position, Access access) {
    List<Use> one = List.of(new Use(position, access));
    return new KeySpec(
        position, position, 1, false, arguments -> position < arguments.size() ? one : List.of());
  }

  /** The first argument, which is written. With some options, the command also reveals it. */
  public static KeySpec written(Predicate<List<Bytes>> reads) {
    KeySpec plain = at(1, Access.WRITE);
    return new KeySpec(
        1, 1, 1, false, arguments -> (reads.test(arguments) ? ONE : plain).find(arguments));
  }

  public static KeySpec range(int first, int last, int step, Access access) {
    return new KeySpec(
        first,
        last,
        step,
        false,
        arguments ->
            uses(
                first,
                last < 0 ? arguments.size() + last : Math.min(last, arguments.size() - 1),
                step,
                access));
  }

  /** The argument at that position is the number of keys, which follow it. */
  public static KeySpec counted(int position, Access access) {
    return movable(arguments -> {
      long count =
          position < arguments.size() ? Numbers.integer(arguments.get(position)).orElse(0L) : 0;
      return count > 0 && count < arguments.size() - position
          ? uses(position + 1, position + (int) count, 1, access)
          : List.of();
    });
  }

  public static KeySpec movable(Function<List<Bytes>, List<Use>> finder) {
    return new KeySpec(0, 0, 0, true, finder);
  }

  /** The keys from {@code first} to {@code last}, both inclusive. */
  public static List<Use> uses(int first, int last, int step, Access access) {
    List<Use> uses = new ArrayList<>();
    for (int at = first; at <= last; at += step) {
      uses.add(new Use(at, access));
    }
    return uses;
  }

  /** These keys, and then those of {@code next}, which lie right behind them unless movable. */
  public KeySpec then(KeySpec next) {
    return new KeySpec(
        first,
        next.isMovable ? last : next.last,
        step,
        isMovable || next.isMovable,
        arguments -> {
          List<Use> uses = new ArrayList<>(find(arguments));
          uses.addAll(next.find(arguments));
          return uses;
        });
  }

  /** Whether the command names one key, whatever its arguments are. */
  public boolean isOneKey() {
    return first > 0 && first == last && !isMovable;
  }

  public List<Use> find(List<Bytes> arguments) {
    return finder.apply(arguments);
  }

  /** The names of the keys. */
  public List<Bytes> of(List<Bytes> arguments) {
    return find(arguments).stream().map(use -> arguments.get(use.position())).toList();
  }
}
