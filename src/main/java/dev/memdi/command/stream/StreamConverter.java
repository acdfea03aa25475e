package dev.memdi.command.stream;

import static java.util.Objects.requireNonNull;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CollectionView;
import dev.memdi.command.Keys;
import dev.memdi.command.PieceConverter;
import dev.memdi.rdb.Piece;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Converts a stream. It holds only the groups, whose consumers stay in the order given. */
public final class StreamConverter implements PieceConverter {
  private record Group(
      Piece.Group head, Piece.Pending pending, Map<Long, Piece.Consumer> consumers) {}

  private final Map<Long, Group> groups = new LinkedHashMap<>();
  private StreamHeader header = new StreamHeader(null);

  @Override
  public List<Piece> add(int part, List<Element> elements) {
    if (part == StreamView.ENTRIES) {
      return elements.stream().map(it -> entry(it, header.fields(it))).toList();
    }
    elements.forEach(it -> hold(part, it));
    return List.of();
  }

  private static Piece entry(Element entry, List<ReplyValue> fields) {
    List<Bytes> strings = new ArrayList<>(fields.size());
    fields.forEach(it -> strings.add(((ReplyValue.Bulk) it).bytes()));
    return new Piece.Entry(StreamView.idOf(entry).toRdb(), strings);
  }

  private void hold(int part, Element element) {
    StreamDecoder name = new StreamDecoder(element.name());
    StreamDecoder in = new StreamDecoder(element.value());
    switch (part) {
      case 0 -> header = new StreamHeader(element.value());
      case ConsumerGroup.GROUPS -> {
        long number = in.number();
        var head = new Piece.Group(element.name(), in.id().toRdb(), in.number() - 1);
        var pending = new Piece.Pending(element.name(), new ArrayList<>());
        groups.put(number, new Group(head, pending, new LinkedHashMap<>()));
      }
      case ConsumerGroup.CONSUMERS -> {
        Group group = group(name);
        var it = new ConsumerGroup.Consumer(name.number(), in);
        group.consumers.put(
            it.number,
            new Piece.Consumer(
                group.head.name(), it.name, it.seenAt, it.activeAt, new ArrayList<>()));
      }
      case ConsumerGroup.PENDING -> {
        var it = ConsumerGroup.decodePending(element);
        var delivery = new Piece.Delivery(it.id().toRdb(), it.deliveredAt(), it.deliveries());
        group(name).pending.deliveries().add(delivery);
      }
      case ConsumerGroup.OWNED ->
          requireNonNull(group(name).consumers.get(name.number())).owned().add(name.id().toRdb());
      default -> {} // the index of the consumers' names
    }
  }

  private Group group(StreamDecoder name) {
    return requireNonNull(groups.get(name.number()));
  }

  @Override
  public List<Piece> end() {
    List<Piece> rest = new ArrayList<>();
    rest.add(new Piece.Counters(header.last.toRdb(), header.added, header.highestDeleted.toRdb()));
    for (Group group : groups.values()) {
      rest.addAll(List.of(group.head, group.pending));
      rest.addAll(group.consumers.values());
    }
    return rest;
  }

  @Override
  public void read(Keys keys, Key key, CollectionView collection, Consumer<Piece> visitor) {
    PieceConverter.super.read(keys, key, collection, visitor);
    StreamView stream = new StreamView(keys, key, collection);
    stream.scan(
        EntryId.MIN,
        EntryId.MAX,
        false,
        it -> {
          visitor.accept(entry(it, stream.fields(it)));
          return true;
        });
    ConsumerGroup.visitAll(stream, this::hold);
    end().forEach(visitor);
  }
}
