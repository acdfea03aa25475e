package dev.memdi.command.types;

import dev.memdi.api.CollectionType;
import dev.memdi.command.DataType;
import dev.memdi.command.PieceConverter;
import dev.memdi.command.bloom.BloomType;
import dev.memdi.command.document.DocumentType;
import dev.memdi.command.hash.HashConverter;
import dev.memdi.command.list.ListView;
import dev.memdi.command.set.SetTypeCommands;
import dev.memdi.command.sortedset.SortedSetView;
import dev.memdi.command.stream.StreamConverter;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** All collection types. A new one does not compile until it has a line here. */
public final class DataTypes {
  private static final List<DataType> ALL =
      Stream.of(CollectionType.values()).map(DataTypes::create).toList();

  /** Loaded on first use, since most tools need no table of commands. */
  private static final class Modules {
    static final List<DataType.RedisModule> ALL =
        all().stream().flatMap(type -> type.module().stream()).toList();
  }

  private DataTypes() {}

  private static DataType create(CollectionType type) {
    return switch (type) {
      case HASH -> new Core(type, "HLEN", HashConverter::new);
      case SET -> new Core(type, "SCARD", _ -> SetTypeCommands::pieces);
      case LIST -> new Core(type, "LLEN", _ -> ListView::pieces);
      case SORTED_SET -> new Core(type, "ZCARD", _ -> SortedSetView::pieces);
      case STREAM -> new Core(type, "XLEN", _ -> new StreamConverter());
      case JSON -> new DocumentType();
      case BLOOM -> new BloomType();
    };
  }

  public static List<DataType> all() {
    return ALL;
  }

  public static List<DataType.RedisModule> modules() {
    return Modules.ALL;
  }

  public static DataType of(CollectionType type) {
    return ALL.get(type.code() - 1);
  }

  /** Finds a type by the name that {@code TYPE} returns; empty for a string. */
  public static Optional<DataType> named(String name) {
    return ALL.stream().filter(it -> it.type().text().equals(name)).findAny();
  }

  /** A type of Redis' core. */
  private record Core(CollectionType type, String counter, LongFunction<PieceConverter> converters)
      implements DataType {
    @Override
    public PieceConverter converter(long now) {
      return converters.apply(now);
    }

    @Override
    public Optional<String> countCommand() {
      return Optional.of(counter);
    }

    @Override
    public boolean elementsDependOnEachOther() {
      return false;
    }
  }
}
