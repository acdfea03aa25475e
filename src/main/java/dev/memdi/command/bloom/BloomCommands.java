package dev.memdi.command.bloom;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.jdk.Words;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Commands on Bloom filters, such as {@code BF.ADD}. */
public final class BloomCommands {
  // Redis' defaults. Replicas must agree on them, so they are not settings.
  private static final double ERROR_RATE = 0.01;
  private static final long CAPACITY = 100;
  private static final int EXPANSION = 2;

  private static final ReplyValue YES = new ReplyValue.Bool(true);
  private static final ReplyValue NO = new ReplyValue.Bool(false);
  private static final ReplyValue FULL = new ReplyValue.Failure("ERR non scaling filter is full");
  private static final ReplyValue CANNOT_GROW =
      new ReplyValue.Failure(
          "ERR filter is full at %d sub-filters: reserve a larger capacity or expansion"
              .formatted(BloomHeader.MAX_SUB_FILTERS));

  /** The fields of {@code BF.INFO}, in Redis' order. */
  private enum InfoField {
    CAPACITY("Capacity"),
    SIZE("Size"),
    FILTERS("Number of filters"),
    ITEMS("Number of items inserted"),
    EXPANSION("Expansion rate");

    private final String title;

    InfoField(String title) {
      this.title = title;
    }

    static InfoField named(Bytes argument) {
      return Words.parseAnyCase(InfoField.class, Arguments.latin1(argument))
          .orElseThrow(() -> new CommandException("ERR Invalid information value"));
    }

    ReplyValue title() {
      return new ReplyValue.Simple(title);
    }

    ReplyValue of(BloomHeader header) {
      return switch (this) {
        case CAPACITY -> ReplyValue.integer(header.capacity());
        case SIZE -> ReplyValue.integer(header.bytes());
        case FILTERS -> ReplyValue.integer(header.subFilters().size());
        case ITEMS -> ReplyValue.integer(header.items());
        case EXPANSION ->
            header.expansion() == BloomHeader.NON_SCALING
                ? ReplyValue.NULL
                : ReplyValue.integer(header.expansion());
      };
    }
  }

  private BloomCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        write("bf.reserve", -4, BloomCommands::reserve, "Creates a Bloom filter").denyOom().fast(),
        write("bf.add", 3, BloomCommands::add, "Adds an item to a Bloom filter").denyOom(),
        write("bf.madd", -3, BloomCommands::addMany, "Adds items to a Bloom filter").denyOom(),
        write("bf.insert", -4, BloomCommands::insert, "Adds items, with options for a new filter")
            .denyOom(),
        read("bf.exists", 3, BloomCommands::exists, "Tests whether an item was probably added"),
        read("bf.mexists", -3, BloomCommands::existMany, "Tests whether items were probably added"),
        read("bf.card", 2, BloomCommands::count, "Counts the items of a Bloom filter").fast(),
        read("bf.info", -2, new Info(), "Returns details of a Bloom filter").fast());
  }

  private static ReplyValue reserve(Arguments in, Keys keys) {
    double errorRate = errorRate(in, 2);
    long capacity = capacity(in, 3);
    int expansion = EXPANSION;
    boolean expands = false;
    boolean scales = true;
    for (int at = 4; at < in.size(); ) {
      switch (in.option(at++)) {
        case "NONSCALING" -> scales = false;
        case "EXPANSION" -> {
          expansion = expansion(in, at++);
          expands = expansion != BloomHeader.NON_SCALING;
        }
        default -> throw CommandException.syntax();
      }
    }
    if (expands && !scales) {
      throw new CommandException("ERR nonscaling filters cannot expand");
    }
    if (BloomFilter.open(keys, in.key(1)) != null) {
      throw new CommandException("ERR item exists");
    }
    var header = new BloomHeader(errorRate, capacity, scales ? expansion : BloomHeader.NON_SCALING);
    BloomFilter.create(keys, in.key(1), header).save(Cause.BF_RESERVE);
    return ReplyValue.OK;
  }

  private static ReplyValue add(Arguments in, Keys keys) {
    ReplyValue reply = addAll(in, 2, orNew(in, keys, defaults())).getFirst();
    if (reply instanceof ReplyValue.Failure(String line)) {
      throw new CommandException(line);
    }
    return reply;
  }

  private static ReplyValue addMany(Arguments in, Keys keys) {
    return ReplyValue.array(addAll(in, 2, orNew(in, keys, defaults())));
  }

  private static ReplyValue insert(Arguments in, Keys keys) {
    double errorRate = ERROR_RATE;
    long capacity = CAPACITY;
    int expansion = EXPANSION;
    boolean scales = true;
    boolean creates = true;
    int at = 2;
    while (!in.option(at).equals("ITEMS")) {
      switch (in.option(at++)) {
        case "ERROR" -> errorRate = errorRate(in, at++);
        case "CAPACITY" -> capacity = capacity(in, at++);
        case "EXPANSION" -> expansion = expansion(in, at++);
        case "NONSCALING" -> scales = false;
        case "NOCREATE" -> creates = false;
        default -> throw CommandException.syntax();
      }
    }
    if (at + 1 == in.size()) {
      throw CommandException.arity(in.command());
    }
    var header = new BloomHeader(errorRate, capacity, scales ? expansion : BloomHeader.NON_SCALING);
    BloomFilter filter = creates ? orNew(in, keys, header) : existing(in, keys);
    return ReplyValue.array(addAll(in, at + 1, filter));
  }

  /** An item that does not fit gets an error in its place, and the earlier items stay. */
  private static List<ReplyValue> addAll(Arguments in, int from, BloomFilter filter) {
    List<ReplyValue> replies = new ArrayList<>(in.size() - from);
    for (int at = from; at < in.size(); at++) {
      replies.add(
          switch (filter.add(in.argument(at))) {
            case ADDED -> YES;
            case PRESENT -> NO;
            case FULL ->
                filter.header().expansion() == BloomHeader.NON_SCALING ? FULL : CANNOT_GROW;
          });
    }
    filter.save(Cause.BF_ADD);
    return replies;
  }

  private static ReplyValue exists(Arguments in, Keys keys) {
    return lookUp(in, keys).getFirst();
  }

  private static ReplyValue existMany(Arguments in, Keys keys) {
    return ReplyValue.array(lookUp(in, keys));
  }

  /** As Redis documents, a key of another type contains no item, and causes no error. */
  private static List<ReplyValue> lookUp(Arguments in, Keys keys) {
    if (keys.collectionType(in.key(1)) != CollectionType.BLOOM) {
      return Collections.nCopies(in.size() - 2, NO);
    }
    BloomFilter filter = existing(in, keys);
    return in.all().stream().skip(2).map(item -> filter.contains(item) ? YES : NO).toList();
  }

  private static ReplyValue count(Arguments in, Keys keys) {
    BloomFilter filter = BloomFilter.open(keys, in.key(1));
    return ReplyValue.integer(filter == null ? 0 : filter.header().items());
  }

  /** A single field of {@code BF.INFO} has its title only in RESP3. */
  private static final class Info implements DataCommand.DiffersInResp3 {
    @Override
    public ReplyValue run(Arguments in, Keys keys) {
      in.requireAtMost(3);
      BloomHeader header = existing(in, keys).header();
      if (in.size() == 3) {
        return ReplyValue.array(InfoField.named(in.argument(2)).of(header));
      }
      return ReplyValue.map(
          Stream.of(InfoField.values())
              .flatMap(field -> Stream.of(field.title(), field.of(header)))
              .toList());
    }

    @Override
    public ReplyValue inResp3(List<Bytes> arguments, ReplyValue reply) {
      return arguments.size() == 3 && reply instanceof ReplyValue.Aggregate one
          ? ReplyValue.map(
              List.of(InfoField.named(arguments.get(2)).title(), one.items().getFirst()))
          : reply;
    }
  }

  private static BloomFilter existing(Arguments in, Keys keys) {
    BloomFilter filter = BloomFilter.open(keys, in.key(1));
    if (filter == null) {
      throw new CommandException("ERR not found");
    }
    return filter;
  }

  private static BloomFilter orNew(Arguments in, Keys keys, BloomHeader header) {
    BloomFilter filter = BloomFilter.open(keys, in.key(1));
    return filter == null ? BloomFilter.create(keys, in.key(1), header) : filter;
  }

  private static BloomHeader defaults() {
    return new BloomHeader(ERROR_RATE, CAPACITY, EXPANSION);
  }

  private static double errorRate(Arguments in, int at) {
    String error = "ERR bad error rate: it must be at least 1e-20 and below 1";
    double rate = in.real(at, error);
    if (rate < BloomHeader.MIN_ERROR_RATE || rate >= 1) {
      throw new CommandException(error);
    }
    return rate;
  }

  private static long capacity(Arguments in, int at) {
    long max = BloomHeader.MAX_CAPACITY;
    return in.integer(at, 1, max, "ERR bad capacity: it must be from 1 to " + max);
  }

  private static int expansion(Arguments in, int at) {
    int max = BloomHeader.MAX_EXPANSION;
    return (int) in.integer(at, 0, max, "ERR bad expansion: it must be from 0 to " + max);
  }
}
