package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.StreamId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Turns the stored elements of a stream, in the order of a shard's copy, into pieces for an RDB
 * file. {@link StreamView} and {@link ConsumerGroup} describe the layout. Only groups are held.
 */
public final class CopiedStream {
  private record Group(
      Piece.Group head, List<Piece.Delivery> pending, Map<Long, Piece.Consumer> consumers) {}

  private final List<Bytes> schemas = new ArrayList<>();
  private final Map<Long, Group> groups = new LinkedHashMap<>();
  private final Map<List<Long>, List<StreamId>> owned =
      new LinkedHashMap<>(); // by group and consumer
  private final List<Piece> rest = new ArrayList<>();

  /** Returns a piece if the element is an entry. */
  public Optional<Piece> add(int part, Element element) {
    StreamDecoder name = new StreamDecoder(element.name());
    StreamDecoder in = new StreamDecoder(element.value());
    switch (part) {
      case 0 -> header(in);
      case 1 -> {
        int schema = (int) in.number();
        StreamDecoder names =
            new StreamDecoder(schema == 0 ? in.string() : schemas.get(schema - 1));
        List<Bytes> fields = new ArrayList<>();
        while (names.hasMore()) {
          fields.add(names.string());
          fields.add(names.hasMore() ? in.string() : in.rest());
        }
        return Optional.of(new Piece.Entry(id(name), fields));
      }
      case ConsumerGroup.GROUPS ->
          groups.put(
              in.number(),
              new Group(
                  new Piece.Group(element.name(), id(in), in.number() - 1),
                  new ArrayList<>(),
                  new LinkedHashMap<>()));
      case ConsumerGroup.CONSUMERS -> {
        Group group = Objects.requireNonNull(groups.get(name.number()));
        var _ = in.number();
        long seenAt = in.number();
        long activeAt = in.number() - 1;
        group.consumers.put(
            name.number(),
            new Piece.Consumer(group.head.name(), in.rest(), seenAt, activeAt, List.of()));
      }
      case ConsumerGroup.PENDING -> {
        long group = name.number();
        StreamId id = id(name);
        owned.computeIfAbsent(List.of(group, in.number()), _ -> new ArrayList<>()).add(id);
        Objects.requireNonNull(groups.get(group))
            .pending
            .add(new Piece.Delivery(id, in.number(), in.number()));
      }
      default -> {} // indexes
    }
    return Optional.empty();
  }

  private void header(StreamDecoder in) {
    var _ = List.of(in.number(), in.id()); // the length and the first ID
    StreamId last = id(in);
    StreamId highestDeleted = id(in);
    rest.add(new Piece.Counters(last, in.number(), highestDeleted));
    var _ = List.of(in.number(), in.number()); // the numbers of groups
    while (in.hasMore()) {
      schemas.add(in.string());
    }
  }

  /** The pieces that follow the entries. Call it once, after the last element. */
  public List<Piece> end() {
    groups.forEach((number, group) -> {
      rest.add(group.head);
      rest.add(new Piece.Pending(group.head.name(), group.pending));
      group.consumers.forEach((consumer, it) -> {
        List<StreamId> ids = owned.getOrDefault(List.of(number, consumer), List.of());
        rest.add(new Piece.Consumer(it.group(), it.name(), it.seenAt(), it.activeAt(), ids));
      });
    });
    return rest;
  }

  private static StreamId id(StreamDecoder in) {
    return new StreamId(in.number(), in.number());
  }
}
