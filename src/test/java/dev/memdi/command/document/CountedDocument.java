package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import dev.memdi.command.PlainShard;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** One document in a map, with any layout of pieces. It counts the cost of the last command. */
final class CountedDocument {
  final Set<Bytes> readNodes = new HashSet<>();
  long writtenBytes;
  long workUnits;

  private final List<DataCommand> rows;
  private final SortedMap<Bytes, Bytes> elements = new TreeMap<>();
  private final Keys keys;

  CountedDocument(PieceLayout layout) {
    rows = DocumentCommands.rows(layout);
    Class<?>[] roles = {Keys.class, CollectionView.class, CollectionView.Part.class};
    keys = (Keys) Proxy.newProxyInstance(Keys.class.getClassLoader(), roles, this::invoke);
  }

  /** Returns the reply as {@link PlainShard} shows it. */
  String run(List<String> command) {
    readNodes.clear();
    writtenBytes = 0;
    workUnits = 0;
    DataCommand row =
        rows.stream()
            .filter(it -> it.name().equalsIgnoreCase(command.getFirst()))
            .findAny()
            .orElseThrow();
    List<Bytes> arguments = command.stream().map(Bytes::utf8).toList();
    try {
      return PlainShard.text(row.run(row.step(arguments, 0, 0, 0).call(), keys));
    } catch (CommandException e) {
      return e.line();
    }
  }

  long checksum() {
    CRC32 sum = new CRC32();
    elements.forEach((name, node) -> sum.update(name.concat(node).array()));
    return sum.getValue();
  }

  List<Element> nodes() {
    return elements.entrySet().stream().map(it -> new Element(it.getKey(), it.getValue())).toList();
  }

  int elements() {
    return elements.size();
  }

  private @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws Throwable {
    return switch (method.getName()) {
      case "collection", "part" -> proxy;
      case "collectionType" -> CollectionType.JSON;
      case "exists" -> !elements.isEmpty();
      case "size" -> (long) elements.size();
      case "changed", "checkLength", "hold" -> null;
      case "spend" -> workUnits += (Long) arguments[0];
      case "get" -> {
        readNodes.add((Bytes) arguments[0]);
        yield elements.get((Bytes) arguments[0]);
      }
      case "put" -> {
        writtenBytes += ((Bytes) arguments[1]).length();
        yield elements.put((Bytes) arguments[0], (Bytes) arguments[1]);
      }
      case "remove" -> elements.remove((Bytes) arguments[0]);
      case "removeRange" -> {
        var tail = arguments[0] instanceof Bytes from ? elements.tailMap(from) : elements;
        var range = arguments[1] instanceof Bytes to ? tail.headMap(to) : tail;
        long removed = range.size();
        range.clear();
        yield removed;
      }
      default -> InvocationHandler.invokeDefault(proxy, method, arguments);
    };
  }
}
