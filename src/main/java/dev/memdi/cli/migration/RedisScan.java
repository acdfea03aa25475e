package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.IoConsumer;
import dev.memdi.rdb.RdbKey;
import dev.memdi.rdb.RdbListener;
import dev.memdi.rdb.RdbReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads a server with {@code SCAN} and {@code DUMP}. Redis counts unsent replies against its {@code
 * maxmemory}, so this asks for the size of each key first, and requests only a few at a time.
 */
record RedisScan(RedisSource source, RedisConnection redis, RdbListener listener) {
  private static final int PAGE = 250;
  private static final long IN_FLIGHT_BYTES = 64 << 10;
  private static final long MAX_READ_MILLIS = 86_400_000;
  private static final int MAX_DATABASES = 1024; // a proxy may accept any SELECT

  /** If it {@code counts}, returns how many keys have vanished meanwhile before their deadlines. */
  long read(boolean counts) throws IOException {
    var _ = redis.callIfAllowed("CLIENT", "NO-TOUCH", "ON"); // keeps the order of eviction
    long lost = 0;
    for (int database : databases()) {
      if (database != 0 && !select(database)) { // 0 comes first, and a cluster has no SELECT
        break;
      }
      NavigableMap<Long, Long> deadlines = new TreeMap<>(); // the number of keys for each second
      long before = size();
      if (counts) {
        scan(keys -> countDeadlines(keys, deadlines));
      }
      scan(keys -> readPage(database, keys));
      long after = size();
      long lasting =
          deadlines.tailMap(System.currentTimeMillis() / 1000 + 1, false).values().stream()
              .mapToLong(it -> it)
              .sum();
      lost += Math.max(0, Math.min(before, lasting) - after); // SCAN may repeat a key
    }
    return lost;
  }

  private void scan(IoConsumer<List<Bytes>> visitor) throws IOException {
    Bytes cursor = Bytes.utf8("0");
    do {
      List<Bytes> page = redis.call("SCAN", cursor, "COUNT", PAGE);
      cursor = page.removeFirst();
      visitor.accept(page);
    } while (!cursor.utf8().equals("0"));
  }

  private void countDeadlines(List<Bytes> keys, Map<Long, Long> deadlines) throws IOException {
    long now = System.currentTimeMillis();
    redis.send(keys.stream().map(it -> arguments("PTTL", it)).toList());
    for (int left = keys.size(); left > 0; left--) {
      long ttl = CommandReplay.number(redis.reply().getFirst());
      deadlines.merge(
          ttl == -1 || ttl > MAX_READ_MILLIS ? Long.MAX_VALUE : (now + ttl) / 1000, 1L, Long::sum);
    }
  }

  private int[] databases() throws IOException {
    List<String> listed =
        redis.describe().keySet().stream().filter(it -> it.matches("db\\d+")).toList();
    IntStream all =
        listed.isEmpty()
            ? IntStream.range(0, MAX_DATABASES)
            : listed.stream().mapToInt(it -> Integer.parseInt(it.substring("db".length())));
    return all.filter(listener::wants).sorted().toArray();
  }

  /** Returns whether the database exists. */
  private boolean select(int database) throws IOException {
    try {
      var _ = redis.call("SELECT", database);
      return true;
    } catch (RedisConnection.ErrorReply e) {
      if (String.valueOf(e.getMessage()).matches("ERR .*(out of range|cluster mode).*")) {
        return false;
      }
      throw new IOException(e.getMessage() + ". To copy only database 0, end the URL with /0", e);
    }
  }

  private long size() throws IOException {
    return redis.callIfAllowed("DBSIZE").stream().mapToLong(CommandReplay::number).sum();
  }

  private void readPage(int database, List<Bytes> keys) throws IOException {
    redis.send(keys.stream().map(it -> arguments("MEMORY", "USAGE", it, "SAMPLES", 0)).toList());
    long[] sizes = new long[keys.size()];
    for (int at = 0; at < sizes.length; at++) {
      List<Bytes> size = redis.replyIfAllowed();
      sizes[at] = size.isEmpty() ? IN_FLIGHT_BYTES : CommandReplay.number(size.getFirst());
    }
    for (int from = 0; from < sizes.length; ) {
      int to = from + 1;
      long bytes = sizes[from];
      while (to < sizes.length && bytes + sizes[to] <= IN_FLIGHT_BYTES) {
        bytes += sizes[to++];
      }
      if (from == 0 || bytes > IN_FLIGHT_BYTES) {
        source.requireCapacity(
            redis.describe(), bytes, ImportProblems.key(database, keys.get(from)));
      }
      dump(database, keys.subList(from, to));
      from = to;
    }
  }

  private void dump(int database, List<Bytes> keys) throws IOException {
    redis.send(
        keys.stream()
            .flatMap(it -> Stream.of(arguments("PTTL", it), arguments("DUMP", it)))
            .toList());
    long now = System.currentTimeMillis();
    for (Bytes key : keys) {
      long ttl = CommandReplay.number(redis.reply().getFirst());
      List<Bytes> payload = redis.reply();
      if (ttl != -2 && !payload.isEmpty()) { // else it has gone meanwhile
        RdbReader.readDump(
            payload.getFirst(), database, key, ttl < 0 ? RdbKey.NEVER : now + ttl, listener);
      }
    }
  }
}
