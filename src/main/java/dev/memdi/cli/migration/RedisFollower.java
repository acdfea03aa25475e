package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.ByteSize;
import dev.memdi.api.Bytes;
import dev.memdi.cli.migration.RedisConnection.Server;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.client.RespReader;
import dev.memdi.rdb.RdbException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Acts as a replica of a Redis server: it loads a snapshot, and then replays the writes. It works
 * in rounds. Each asks for the server's offset on a second connection, and applies all up to there.
 * So the time of a round is the lag.
 */
final class RedisFollower implements Closeable {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int MAX_COPIES = 3;
  private static final Bytes SENTINEL_CHANNEL = Bytes.utf8("__sentinel__:hello");

  private final RedisSource source;
  private final Server server;
  private final ImportTarget target;
  private final Runnable duringCopy;
  private final ProgressPrinter progress;
  private CommandReplay replay;
  private @Nullable RedisConnection stream;
  private @Nullable RedisConnection control;
  private String id = ""; // of the server's history
  private int copies;
  private boolean hasCopy;
  private boolean hasSentinel;
  private long ownDeletions; // of the server, up to the last whole round
  private long lastRound = System.nanoTime();
  private volatile long committed; // like offset
  private long offset; // in the server's history, after the last replayed command

  RedisFollower(
      RedisSource source, ImportTarget target, Runnable duringCopy, ProgressPrinter progress) {
    this.source = source;
    this.server = source.server;
    this.target = target;
    this.duringCopy = duringCopy;
    this.progress = progress;
    this.replay = new CommandReplay(target, source.scope, true);
  }

  CommandReplay replay() {
    return replay;
  }

  boolean hasCopy() {
    return hasCopy;
  }

  boolean hasSentinel() {
    return hasSentinel;
  }

  /** Applies all writes that the server has now. The first call copies its keys. */
  void catchUp(BooleanSupplier mayReconnect) {
    catchUp(Long.MAX_VALUE, mayReconnect);
  }

  /** Applies the server's writes up to an offset in its history. */
  void catchUp(long upTo, BooleanSupplier mayReconnect) {
    for (boolean isBroken = stream == null; ; isBroken = true) {
      try {
        if (isBroken) {
          close();
          RedisConnection link = RedisConnection.open(server);
          stream = link;
          synchronize(link);
          Thread.startVirtualThread(() -> acknowledge(link));
        }
        round(Objects.requireNonNull(stream).in(), upTo);
        return;
      } catch (IOException e) {
        boolean mayPass = !(e instanceof RdbException) && copies > 0;
        if (!mayPass || !mayReconnect.getAsBoolean() || since(lastRound).compareTo(PATIENCE) > 0) {
          throw server.failure(e);
        }
        progress.update("memdi: the link to Redis is broken, connecting again: " + e.getMessage());
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private void synchronize(RedisConnection link) throws IOException {
    source.observe(link.describe());
    link.whenReading(() -> whileCopying(link));
    String[] answer = link.psync(hasCopy ? id : "?", hasCopy ? offset + 1 : -1);
    if (answer[0].equals("CONTINUE")) {
      id = answer.length > 1 ? answer[1] : id;
      progress.print("the link to Redis is back, and no write was missed");
      return;
    }
    if (hasCopy && !answer[1].equals(id)) {
      throw source.restarted();
    } else if (++copies > MAX_COPIES) {
      throw new ImportException(
          "the link to Redis broke %d times: raise its repl-backlog-size and client-output-buffer-limit for replicas"
              .formatted(MAX_COPIES));
    }
    id = answer[1];
    offset = Long.parseLong(answer[2]);
    copy(link);
  }

  private void copy(RedisConnection link) throws IOException {
    progress.print(
        copies == 1
            ? "waiting for a snapshot of " + server
            : "Redis no longer has the missed writes: copying all keys again");
    String head = link.snapshotHead(); // the old copy stays until the new one begins
    hasCopy = false;
    duringCopy.run();
    if (copies > 1 && source.scope.slots().isPresent()) {
      target.clear(source.scope);
    } else if (copies > 1) {
      target.begin();
    }
    replay = new CommandReplay(target, source.scope, true);
    try {
      link.readSnapshot(head, replay);
    } finally {
      lastRound = System.nanoTime();
    }
    source.copyIndexes(target);
    hasCopy = true;
    progress.print(
        "copied %s; following the writes".formatted(ProgressPrinter.keys(replay.keys())));
  }

  private void whileCopying(RedisConnection link) {
    if (!hasCopy) {
      progress.update(
          "copying: %s, %s"
              .formatted(ByteSize.text(link.in().position()), ImportCommand.amount(replay)));
      duringCopy.run();
    }
  }

  /** Redis sends no writes before the first acknowledgement, and drops a silent replica. */
  private void acknowledge(RedisConnection link) {
    try {
      while (true) {
        link.send(List.of(arguments("REPLCONF", "ACK", committed)));
        Thread.sleep(PAUSE);
      }
    } catch (IOException | InterruptedException e) {
      // the link is closed
    }
  }

  private void round(RespReader in, long upTo) throws IOException {
    long begun = System.nanoTime();
    Map<String, String> info = replicationInfo();
    source.observe(info);
    if (!id.equals(info.get("master_replid"))) {
      throw new IOException("Redis has another replication ID");
    } else if ("down".equals(info.get("master_link_status"))) {
      throw new IOException(RedisConnection.NO_PRIMARY);
    }
    long end = Long.parseLong(info.getOrDefault("master_repl_offset", ""));
    long goal = Math.min(upTo, end);
    for (int count = 1; offset < goal; count++) {
      long start = in.position();
      List<Bytes> arguments = in.command();
      hasSentinel |= arguments.size() > 1 && arguments.get(1).equals(SENTINEL_CHANNEL);
      replay.command(arguments);
      offset += in.position() - start;
      lastRound = System.nanoTime();
      if (count % 1024 == 0) {
        progress.update(
            "catching up: lag %d ms, %s behind"
                .formatted(since(begun).toMillis(), ByteSize.text(goal - offset)));
      }
    }
    // The counters are from the same moment as the offset. A replica does not count expiries.
    if (goal == end && "master".equals(info.get("role"))) {
      long before = ownDeletions;
      ownDeletions = RedisSource.ownDeletions(info);
      replay.explainDeletions(Math.max(0, ownDeletions - before)); // CONFIG RESETSTAT lowers them
    }
    target.flush();
    committed = offset;
    lastRound = System.nanoTime();
  }

  /** Redis' {@code timeout} closes the second connection while it is idle, as in a long round. */
  private Map<String, String> replicationInfo() throws IOException {
    if (control != null) {
      try {
        return control.describe();
      } catch (IOException e) {
        control.close();
      }
    }
    control = RedisConnection.open(server);
    return control.describe();
  }

  @Override
  public void close() throws IOException {
    if (control != null) {
      control.close();
    }
    if (stream != null) {
      stream.close();
    }
  }

  static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
