package dev.memdi.command.sort;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Doubles;
import dev.memdi.command.KeySpec;
import dev.memdi.command.KeySpec.Access;
import dev.memdi.command.KeySpec.Use;
import dev.memdi.command.Keys;
import dev.memdi.command.Sorting;
import dev.memdi.command.list.ListView;
import dev.memdi.command.sortedset.SortedSetView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code SORT} and {@code SORT_RO}. */
public record SortCommand(boolean mayStore) implements DataCommand.ReadsByPattern {
  /** The memory of a value that {@code GET} finds, without its bytes. */
  private static final int BYTES_PER_VALUE = 56;

  public static List<DataCommand> rows() {
    SortCommand storing = new SortCommand(true);
    SortCommand reading = new SortCommand(false);
    String summary = "Sorts the elements of a list, set or sorted set";
    return List.of(
        DataCommand.write("sort", -2, storing, summary + ", and can store them")
            .keys(new KeySpec(1, 1, 1, true, storing::uses))
            .denyOom()
            .with(DataCommand.Trait.DANGEROUS),
        DataCommand.read("sort_ro", -2, reading, summary)
            .keys(new KeySpec(1, 1, 1, true, reading::uses))
            .with(DataCommand.Trait.DANGEROUS));
  }

  /** One parser serves the command, its keys and its patterns, so that they always agree. */
  private final class Options {
    final List<KeyPattern> gets = new ArrayList<>();
    final List<Integer> limits = new ArrayList<>(); // the position of each offset
    @Nullable KeyPattern by;
    boolean sorts = true;
    boolean descending;
    boolean alpha;
    int store; // a position; 0 if there is none
    boolean valid = true;

    Options(List<Bytes> arguments) {
      for (int at = 2; valid && at < arguments.size(); at++) {
        String name = Arguments.latin1(arguments.get(at)).toUpperCase(Locale.ROOT);
        int left = arguments.size() - at - 1;
        switch (name) {
          case "ASC", "DESC" -> descending = name.equals("DESC");
          case "ALPHA" -> alpha = true;
          case String _ when name.equals("LIMIT") && left >= 2 -> {
            limits.add(at + 1);
            at += 2;
          }
          case String _ when name.equals("STORE") && left >= 1 && mayStore -> store = ++at;
          case String _ when name.equals("GET") && left >= 1 ->
              gets.add(KeyPattern.of(arguments.get(++at)));
          case String _ when name.equals("BY") && left >= 1 -> {
            by = KeyPattern.of(arguments.get(++at));
            sorts &= by.prefix() != null;
          }
          default -> valid = false;
        }
      }
    }

    /** Visits the values that {@code GET} finds, or else the elements. */
    void get(List<Bytes> elements, int database, Keys keys, Consumer<@Nullable Bytes> visitor) {
      for (Bytes element : elements) {
        if (gets.isEmpty()) {
          visitor.accept(element);
        }
        gets.forEach(get -> visitor.accept(get.lookUp(element, database, keys)));
      }
    }
  }

  private List<Use> uses(List<Bytes> arguments) {
    if (arguments.size() < 2) {
      return List.of();
    }
    Use source = new Use(1, Access.READ);
    int store = new Options(arguments).store;
    return store == 0 ? List.of(source) : List.of(source, new Use(store, Access.WRITE));
  }

  @Override
  public List<Bytes> prefixes(List<Bytes> arguments) {
    Options options = new Options(arguments);
    return Stream.concat(Stream.ofNullable(options.by), options.gets.stream())
        .flatMap(pattern -> Stream.ofNullable(pattern.prefix()))
        .toList();
  }

  @Override
  public ReplyValue run(Arguments in, Keys keys) {
    Options options = new Options(in.all());
    long offset = 0;
    long count = -1;
    for (int at : options.limits) {
      offset = Math.max(0, in.integer(at));
      count = in.integer(at + 1);
    }
    if (!options.valid) {
      throw CommandException.syntax();
    }
    List<Bytes> elements = select(in, keys, options, offset, count < 0 ? Long.MAX_VALUE : count);
    keys.spend((long) elements.size() * options.gets.size());
    keys.hold((long) elements.size() * options.gets.size(), BYTES_PER_VALUE);
    int database = in.context().database();
    if (options.store == 0) {
      List<ReplyValue> replies = new PackedList<>();
      options.get(elements, database, keys, value -> replies.add(ReplyValue.bulk(value)));
      return ReplyValue.array(replies);
    }
    List<Bytes> values = new PackedList<>();
    options.get(elements, database, keys, value -> values.add(value == null ? Bytes.EMPTY : value));
    CollectionView target = keys.replacement(in.key(options.store), CollectionType.LIST);
    target.fill(() -> new ListView(target).push(false, values));
    target.changed(Cause.SORTSTORE);
    return ReplyValue.integer(values.size());
  }

  private static List<Bytes> select(
      Arguments in, Keys keys, Options options, long offset, long count) {
    Key key = in.key(1);
    CollectionType type = keys.collectionType(key);
    if (type != CollectionType.SET && type != CollectionType.SORTED_SET) {
      type = CollectionType.LIST; // opening it refuses the other types
    }
    long size = keys.collection(key, type).part(0).size();
    long start = Math.min(offset, size);
    long length = Math.min(count, size - start);
    if (!options.sorts) {
      return options.descending
          ? read(keys, key, type, size - start - length, length).reversed()
          : read(keys, key, type, start, length);
    }
    keys.spend(size);
    List<Bytes> stored = read(keys, key, type, 0, size);
    int[] order = order(stored, options, in, keys);
    List<Bytes> selected = new PackedList<>();
    for (int at = (int) start; at < start + length; at++) {
      selected.add(stored.get(order[options.descending ? order.length - 1 - at : at]));
    }
    return selected;
  }

  /**
   * The indexes in ascending order. Equal elements come as stored, in the direction of the sort.
   */
  private static int[] order(List<Bytes> elements, Options options, Arguments in, Keys keys) {
    int[] order = Sorting.indexes(elements.size());
    if (options.descending) {
      Arrays.setAll(order, at -> order.length - 1 - at);
    }
    double[] numbers = new double[order.length];
    List<Bytes> texts = options.alpha && options.by != null ? new PackedList<>() : null;
    for (int at = 0; at < order.length; at++) {
      Bytes element = elements.get(at);
      Bytes weight =
          options.by == null ? element : options.by.lookUp(element, in.context().database(), keys);
      numbers[at] = !options.alpha ? number(weight) : weight == null ? -1 : 0;
      if (texts != null) {
        texts.add(weight == null ? Bytes.EMPTY : weight);
      }
    }
    Sorting.byNumberAndBytes(order, at -> numbers[at], texts == null ? elements : texts);
    return order;
  }

  /** Elements by their ranks in the collection's own order. */
  private static List<Bytes> read(Keys keys, Key key, CollectionType type, long start, long count) {
    if (type == CollectionType.LIST) {
      return new ListView(keys, key).range(start, count);
    }
    List<Bytes> found = new PackedList<>();
    if (count > 0 && type == CollectionType.SORTED_SET) {
      new SortedSetView(keys, key)
          .range(start, start + count - 1, false)
          .forEach(each -> found.add(each.member()));
    } else if (count > 0) {
      CollectionView.Part part = keys.collection(key, type).part(0);
      Predicate<Element> visitor = element -> found.add(element.name()) && found.size() < count;
      part.scan(part.at(start).name(), null, false, visitor);
    }
    return found;
  }

  /** A missing or empty weight is 0, and white space may precede a number. */
  private static double number(@Nullable Bytes weight) {
    if (weight == null || weight.isEmpty()) {
      return 0;
    }
    byte[] bytes = weight.array();
    int start = 0;
    while (start < bytes.length
        && (bytes[start] == ' ' || (bytes[start] >= '\t' && bytes[start] <= '\r'))) {
      start++;
    }
    double number = Doubles.parse(start == 0 ? weight : weight.from(start));
    if (Double.isNaN(number)) {
      throw new CommandException("ERR One or more scores can't be converted into double");
    }
    return number + 0.0; // -0 is equal to 0
  }
}
