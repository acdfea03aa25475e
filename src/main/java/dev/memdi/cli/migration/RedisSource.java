package dev.memdi.cli.migration;

import dev.memdi.api.ByteSize;
import dev.memdi.api.Bytes;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.migration.RedisConnection.Server;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.rdb.RdbListener;
import dev.memdi.rdb.RdbReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One server with keys. Reads it without making it evict, and notices a failover. */
final class RedisSource {
  /** The memory that the import's connections and their requests take in Redis. */
  private static final long OVERHEAD = 256 << 10;

  /** A cache may give that much to a new replication backlog: the default of Valkey. */
  private static final long USUAL_BACKLOG = 10 << 20;

  private static final Pattern REPLICA =
      Pattern.compile("ip=([^,]+),port=([1-9]\\d*),state=.*,lag=(\\d+).*");
  private static final int SILENT_SECONDS = 2; // a replica acknowledges every second

  final Server server;
  final KeyScope scope;
  private final boolean allowsEviction;
  private final ProgressPrinter progress;
  private final Map<String, String> atStart;
  private final Map<Server, Boolean> replicas = new HashMap<>(); // whether each is still attached
  private final @Nullable RedisSource primary; // if this is a replica
  private long offset; // in the server's history, when it was last observed
  private boolean replicates = true;
  private boolean hasNamedEviction;
  private boolean withholdsFunctions;

  RedisSource(Server server, KeyScope scope, boolean allowsEviction, ProgressPrinter progress) {
    this.server = server;
    this.scope = scope;
    this.allowsEviction = allowsEviction;
    this.progress = progress;
    this.atStart = server.ask(RedisConnection::describe);
    this.primary = atStart.containsKey("master_host") ? findPrimary() : null;
    observe(atStart);
    if (!hasInfo()) {
      useScan("INFO, so its free memory and its replicas are unknown");
    }
    List<String> others =
        atStart.keySet().stream()
            .filter(it -> it.matches("db\\d+") && !scope.has(Long.parseLong(it.substring(2))))
            .sorted()
            .toList();
    if (!others.isEmpty()) {
      progress.print(
          "memdi: warning: the URL names database %d, so the keys of %s are left out"
              .formatted(scope.database(), String.join(", ", others)));
    }
  }

  /** Only the primary knows the other replicas, and how far this one lags. */
  private @Nullable RedisSource findPrimary() {
    Server named =
        server.at(
            atStart.getOrDefault("master_host", ""), atStart.getOrDefault("master_port", "0"));
    try {
      Map<String, String> info = named.describe();
      // Through a tunnel, that address may lead to any server.
      if ("master".equals(info.get("role"))
          && Objects.equals(info.get("master_replid"), atStart.get("master_replid"))) {
        return new RedisSource(named, KeyScope.ALL, true, progress);
      }
    } catch (IOException _) {
      // the same warning
    }
    progress.print(
        "memdi: warning: cannot ask the primary %s, so a lag or a promotion of its replicas goes unnoticed"
            .formatted(named));
    return null;
  }

  /** Whether the server has evicted before this command, and memdi follows its evictions. */
  private boolean isFollowedCache() {
    return replicates && number(atStart, "evicted_keys") > 0;
  }

  private boolean hasInfo() {
    return !atStart.containsKey("proto"); // a field of HELLO
  }

  /** Whether the server can be followed. Known after the first {@link #read}. */
  boolean replicates() {
    return replicates;
  }

  /** Before version 7, Redis replicates TTLs as durations, which get longer by the lag. */
  boolean replicatesDurations() {
    return atStart.getOrDefault("redis_version", "").matches("[1-6]\\..*");
  }

  /**
   * Reads all keys and libraries once, from a snapshot if the server allows that. Returns the
   * snapshot's offset, or else the largest number.
   */
  long read(RdbListener listener, String verb) {
    progress.print(verb + " " + server);
    return server.ask(redis -> {
      redis.whenReading(() ->
          progress.update(
              "%s %s: %s".formatted(verb, server, ByteSize.text(redis.in().position()))));
      long at = replicates ? startSnapshot(redis) : Long.MAX_VALUE;
      if (replicates) {
        redis.readSnapshot(redis.snapshotHead(), listener);
      } else {
        scan(redis, listener);
      }
      return at;
    });
  }

  void copyIndexes(ImportTarget target) {
    if (scope.hasIndexes()
        && server.ask(redis -> new IndexReplay(target, scope).copy(redis, progress)) > 0) {
      progress.print(
          "memdi: warning: FT.INFO does not report the aliases of search indexes, nor always EF_RUNTIME and EPSILON. Repeat each FT.ALIASADD after the import");
    }
  }

  private long startSnapshot(RedisConnection redis) throws IOException {
    Map<String, String> info = redis.describe();
    boolean createsBacklog = "0".equals(info.get("repl_backlog_active"));
    long backlog = createsBacklog ? number(info, "repl_backlog_size") : 0;
    if (!isFollowedCache() || backlog > USUAL_BACKLOG) {
      requireCapacity(info, backlog, "a snapshot");
    }
    try {
      return Long.parseLong(redis.psync("?", -1)[2]);
    } catch (RedisConnection.ErrorReply e) {
      if (!e.isRefusal()) {
        throw e;
      }
      useScan("PSYNC (%s)".formatted(e.getMessage()));
      return Long.MAX_VALUE;
    }
  }

  private void useScan(String refused) {
    replicates = false;
    progress.print(
        "memdi: warning: Redis refuses %s. An import uses SCAN and DUMP and follows no writes, so stop them first"
            .formatted(refused));
  }

  private void scan(RedisConnection redis, RdbListener listener) throws IOException {
    long lost = new RedisScan(this, redis, listener).read(!hasInfo() && !allowsEviction);
    if (lost > 0) {
      throw new ImportException(
          "%s lost %s while it was read, and only INFO shows whether it evicted them or a client deleted them. Stop the clients, allow INFO, or add --allow-eviction"
              .formatted(server, ProgressPrinter.keys(lost)));
    }
    try {
      for (Bytes code :
          RdbReader.libraries(redis.call("FUNCTION", "DUMP").getFirst(), Integer.MAX_VALUE)) {
        listener.library(code);
      }
    } catch (RedisConnection.ErrorReply e) {
      withholdsFunctions = true;
      progress.print("memdi: warning: functions are not copied: " + e.getMessage());
    }
  }

  /** Reports the libraries that the server is known to have, if {@link #read} has got none. */
  void skipWithheldFunctions(ImportTarget target) {
    if (withholdsFunctions && number(atStart, "number_of_libraries") > 0) {
      target.skip("the functions of %s, which refuses FUNCTION DUMP".formatted(server));
    }
  }

  /** Throws if that many more bytes would make a primary evict keys, or begin to refuse writes. */
  void requireCapacity(Map<String, String> info, long bytes, String what) {
    long limit = number(info, "maxmemory");
    long free = limit - number(info, "used_memory") + number(info, "mem_not_counted_for_evict");
    long needed = OVERHEAD + bytes + bytes / 4; // its allocator rounds sizes up
    boolean evicts = !"noeviction".equals(info.get("maxmemory_policy"));
    boolean isLimited = limit > 0 && !"slave".equals(info.get("role"));
    if (isLimited && needed > free && (evicts || free > 0) && !allowsEviction) {
      throw new ImportException(
          "%s would %s: it needs %s to send %s, and has %s free. Raise its maxmemory, import a replica or a file, or add --allow-eviction"
              .formatted(
                  server,
                  evicts ? "evict keys" : "refuse writes",
                  ByteSize.text(needed),
                  what,
                  ByteSize.text(Math.max(0, free))));
    }
  }

  /**
   * Notes the replicas in an {@code INFO}. Throws if the server has evicted, restarted or changed
   * its role.
   */
  void observe(Map<String, String> info) {
    long evicted = number(info, "evicted_keys") - number(atStart, "evicted_keys");
    if (evicted > 0 && !allowsEviction && !isFollowedCache()) {
      throw new ImportException(
          "%s has evicted %s since this command began. Raise its maxmemory, or add --allow-eviction"
              .formatted(server, ProgressPrinter.keys(evicted)));
    } else if (!Objects.equals(info.get("run_id"), atStart.get("run_id"))) {
      throw restarted();
    } else if (!role(info).equals(role(atStart))) {
      throw failover("%s was %s, and is now %s".formatted(server, role(atStart), role(info)));
    }
    if (evicted > 0 && !allowsEviction && !hasNamedEviction) {
      hasNamedEviction = true;
      progress.print(
          "memdi: warning: %s evicts keys, as it did before. memdi deletes them too"
              .formatted(server));
    }
    offset = number(info, "master_repl_offset");
    replicas.replaceAll((_, _) -> false);
    for (String value : info.values()) {
      Matcher it = REPLICA.matcher(value);
      if (it.matches()) {
        replicas.put(
            server.at(it.group(1), it.group(2)), Long.parseLong(it.group(3)) <= SILENT_SECONDS);
      }
    }
  }

  /** Like {@link #observe}, and asks each replica that has left whether it was promoted. */
  void requireUndisturbed() {
    Map<String, String> own = server.ask(RedisConnection::describe);
    observe(own);
    if ("down".equals(own.get("master_link_status"))) {
      throw new ImportException(server + ": " + RedisConnection.NO_PRIMARY);
    }
    if (primary != null) {
      primary.requireUndisturbed();
    }
    replicas.forEach((replica, isAttached) -> {
      try {
        if (!isAttached && "master".equals(replica.describe().get("role"))) {
          throw failover("the replica %s was promoted".formatted(replica));
        }
      } catch (IOException e) {
        throw failover(
            "the replica %s has left, and may have been promoted (%s)"
                .formatted(replica, NodeUrl.reason(e)));
      }
    });
  }

  /** Waits until a replica has all that its primary had at the last {@link #requireUndisturbed}. */
  void awaitPrimary() throws InterruptedException {
    for (int tries = 0; primary != null && offset < primary.offset; tries++) {
      if (tries == 10 * SILENT_SECONDS) {
        throw failover(server + " lags behind its primary");
      }
      Thread.sleep(100);
      observe(server.ask(RedisConnection::describe));
    }
  }

  /**
   * At most how many deletions a primary has replicated by itself. An expired field may take its
   * key along.
   */
  static long ownDeletions(Map<String, String> info) {
    long fields = number(info, "expired_subkeys") + number(info, "expired_fields"); // or Valkey's
    return number(info, "expired_keys") + number(info, "evicted_keys") + 2 * fields;
  }

  /** It may have restarted without its data. */
  ImportException restarted() {
    return new ImportException(
        server
            + " has restarted, or is another server. memdi keeps what it has: run the import again to replace that");
  }

  static ImportException failover(String what) {
    return new ImportException(
        what + ". memdi may lack writes: run the import again, from the current primary");
  }

  private static String role(Map<String, String> info) {
    return info.containsKey("master_host")
        ? "a replica of %s:%s".formatted(info.get("master_host"), info.get("master_port"))
        : "master".equals(info.get("role")) ? "a primary" : "a replica";
  }

  private static long number(Map<String, String> info, String name) {
    return Long.parseLong(info.getOrDefault(name, "0"));
  }
}
