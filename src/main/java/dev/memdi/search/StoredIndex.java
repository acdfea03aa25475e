package dev.memdi.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The replicated form of an index definition. Each shard has a copy in a hidden string key, {@code
 * search-index{TAG}NAME}. The key and the encoding are stored formats.
 *
 * @param identity differs between two indexes that had the same name
 * @param version counts the changes of the schema. A restore can lower it
 * @param arguments the canonical arguments of {@code FT.CREATE} after the name
 */
public record StoredIndex(
    Bytes name, long identity, long version, List<Bytes> aliases, List<Bytes> arguments) {
  private static final String KEY_NAME = "search-index";
  private static final int FORMAT = 1;

  /** Bounds the encoding, whose decoded lists can take many times its size. */
  public static final int MAX_BYTES = 512 << 10;

  public static final String TOO_LARGE =
      "an index's schema and aliases have at most " + MAX_BYTES + " bytes";

  /** The start of the keys of all definitions. */
  public static final Bytes PREFIX =
      Database.key(Database.SCRIPTS, Bytes.utf8(KEY_NAME + "{")).bytes();

  /** The hash in slot 0 that lists the names and aliases. It is derived from the definitions. */
  public static final Key DIRECTORY =
      Database.key(Database.SCRIPTS, Bytes.utf8(KEY_NAME + "es{06S}"));

  /** The common start of {@link #PREFIX} and {@link #DIRECTORY}. */
  public static final Bytes ALL_KEYS = Database.key(Database.SCRIPTS, Bytes.utf8(KEY_NAME)).bytes();

  public StoredIndex {
    aliases = List.copyOf(aliases);
    arguments = List.copyOf(arguments);
  }

  public static StoredIndex of(IndexDefinition definition, long identity, long version) {
    List<Bytes> all = definition.arguments();
    return new StoredIndex(
        definition.name(), identity, version, List.of(), all.subList(1, all.size()));
  }

  /** Parses the arguments. Throws {@link SearchException}. */
  public IndexDefinition definition() {
    return IndexDefinition.parse(Stream.concat(Stream.of(name), arguments.stream()).toList());
  }

  /** The key of a definition in shard 0. Its tag is of slot 0, for any number of shards. */
  public static Key firstKey(Bytes name) {
    return new Key(PREFIX.concat(Bytes.utf8("06S}")).concat(name));
  }

  /** The start of the definitions' keys in each shard. The name of the index follows it. */
  public static List<Bytes> prefixes(int shards) {
    Stream<Key> others = Database.hiddenInEachShard(KEY_NAME, shards).stream().skip(1);
    return Stream.concat(Stream.of(firstKey(Bytes.EMPTY)), others).map(Key::bytes).toList();
  }

  public static boolean isKey(Bytes key) {
    return key.startsWith(PREFIX);
  }

  /** The name of the index whose definition has this key. */
  public static Bytes nameOf(Bytes key) {
    int start = PREFIX.length();
    while (start < key.length() && key.at(start - 1) != '}') {
      start++;
    }
    return key.from(start);
  }

  /** Whether that is its name or one of its aliases. No two indexes share any of these. */
  public boolean isCalled(Bytes nameOrAlias) {
    return name.equals(nameOrAlias) || aliases.contains(nameOrAlias);
  }

  public StoredIndex withAliases(List<Bytes> others) {
    return new StoredIndex(name, identity, version, others, arguments);
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter();
    out.putByte(FORMAT);
    out.putBytes(name);
    out.putLong(identity);
    out.putVarint(version);
    for (List<Bytes> list : List.of(aliases, arguments)) {
      out.putList(list, out::putBytes);
    }
    return out.toBytes();
  }

  /** Throws {@link MalformedBytesException}. */
  public static StoredIndex decode(Bytes value) {
    if (value.length() > MAX_BYTES) {
      throw new MalformedBytesException(TOO_LARGE);
    }
    ByteReader in = new ByteReader(value);
    int format = in.takeByte();
    if (format != FORMAT) {
      throw new MalformedBytesException("an index definition has the unknown format " + format);
    }
    StoredIndex index =
        new StoredIndex(
            in.takeBytes(),
            in.takeLong(),
            in.takeVarint(),
            in.takeList("aliases", in::takeBytes),
            in.takeList("arguments", in::takeBytes));
    in.expectEnd();
    return index;
  }
}
