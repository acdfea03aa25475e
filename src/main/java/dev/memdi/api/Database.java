package dev.memdi.api;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The numbered databases of Redis within one keyspace. Keys of database 0 are stored as they are.
 * The others have a prefix, which is a stored format:
 *
 * <pre>
 *   FF FF 'd' 'b' FE | the number | CRC16 of these six bytes
 * </pre>
 *
 * <p>No prefix has a brace, and the CRC16 of each is 0. So a name has the same {@link HashSlot} in
 * every database, also for nodes and clients that know no databases.
 */
@Internal
public final class Database {
  public static final int COUNT = 16;

  /** Holds the texts of scripts and functions. Clients can't select it, but backups have it. */
  public static final int SCRIPTS = COUNT;

  /**
   * The start of the names in {@link #SCRIPTS} that hold the state of clocks, and no user's data.
   */
  public static final String CLOCK = "clock-";

  /** The refusal of a key of database 0 that would be stored like one of another database. */
  public static final Refusal RESERVED =
      RefusalKind.OTHER.with(
          "the first 8 bytes of this key are reserved for another database: SELECT it, and leave them out");

  /** The start of all prefixes. */
  public static final Bytes MARK =
      Bytes.wrap(new byte[] {(byte) 0xFF, (byte) 0xFF, 'd', 'b', (byte) 0xFE});

  private static final int LENGTH = MARK.length() + 3;
  private static final List<Bytes> PREFIXES =
      IntStream.rangeClosed(0, SCRIPTS).mapToObj(n -> n == 0 ? Bytes.EMPTY : newPrefix(n)).toList();

  private Database() {}

  private static Bytes newPrefix(int database) {
    byte[] prefix = Arrays.copyOf(MARK.array(), LENGTH);
    prefix[MARK.length()] = (byte) database;
    int crc = HashSlot.crc(prefix, 0, LENGTH - 2);
    prefix[LENGTH - 2] = (byte) (crc >>> 8);
    prefix[LENGTH - 1] = (byte) crc;
    return Bytes.wrap(prefix);
  }

  /** The start of all stored keys of a database; empty for database 0. */
  public static Bytes prefix(int database) {
    return PREFIXES.get(database);
  }

  /** The stored key for a name in a database. */
  public static Key key(int database, Bytes name) {
    return new Key(database == 0 ? name : prefix(database).concat(name));
  }

  /** A key of {@link #SCRIPTS} for each shard, in their order. */
  public static List<Key> hiddenInEachShard(String name, int shards) {
    Key[] found = new Key[shards];
    for (int tag = 0, missing = shards; missing > 0; tag++) {
      Key key = key(SCRIPTS, Bytes.utf8(name + "{" + tag + "}"));
      int shard = HashSlot.shardOf(key, shards);
      if (found[shard] == null) {
        found[shard] = key;
        missing--;
      }
    }
    return List.of(found);
  }

  /** The database of a stored key. */
  public static int of(Key key) {
    Bytes bytes = key.bytes();
    if (bytes.length() < LENGTH || bytes.at(0) != MARK.at(0)) {
      return 0;
    }
    int number = bytes.at(MARK.length());
    return number > 0 && number <= SCRIPTS && bytes.startsWith(prefix(number)) ? number : 0;
  }

  /**
   * The name of a stored key within its database. A key of {@link #SCRIPTS} keeps its prefix, so
   * that only a permission to all keys covers it.
   */
  public static Bytes name(Key key) {
    byte[] bytes = key.bytes().array();
    int database = of(key);
    return database == 0 || database == SCRIPTS
        ? key.bytes()
        : Bytes.copyOf(bytes, LENGTH, bytes.length);
  }

  /** The prefixes of the other databases that a scan or a count of {@code prefix} leaves out. */
  public static List<Bytes> hiddenUnder(Bytes prefix) {
    return prefix.length() >= LENGTH
        ? List.of()
        : PREFIXES.subList(1, SCRIPTS + 1).stream()
            .filter(other -> other.startsWith(prefix))
            .toList();
  }

  /** Refuses an operation that spells a prefix. Only commands may name another database. */
  public static Optional<Refusal> refuseSpelled(Operation operation) {
    return spells(operation) ? Optional.of(RESERVED) : Optional.empty();
  }

  private static boolean spells(Operation operation) {
    return switch (operation) {
      case Operation.Get get -> of(get.key()) != 0;
      case Operation.Change change -> of(change.key()) != 0;
      case Operation.Scan scan -> of(new Key(scan.prefix())) != 0;
      case Operation.Names names -> of(new Key(names.prefix())) != 0;
      case Operation.Count count -> of(new Key(count.prefix())) != 0;
      case Operation.Call call -> false;
      case Operation.ReadEach each -> each.reads().stream().anyMatch(Database::spells);
      case Operation.Steps(var checks, var steps)
          when checks.isEmpty() && steps.size() == 1 && steps.getFirst() instanceof Step.Call ->
          false;
      default -> operation.keys().stream().anyMatch(key -> of(key) != 0);
    };
  }
}
