package dev.memdi.cli.migration;

import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.rdb.RdbException;
import dev.memdi.rdb.RdbReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Acts as a replica of a Redis server: it loads a snapshot, and then replays the writes. It works
 * in rounds. Each asks for the server's offset on a second connection, and applies all up to there.
 * So the time of a round is the lag.
 */
final class RedisFollower {
  private static final Duration ROUND = Duration.ofMillis(50);
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration CAUGHT_UP = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int MOST_COPIES = 3;
  private static final String NO_PRIMARY = "this replica has lost its primary, and may lack writes";

  /** The server does not let this user replicate. */
  static final class ForbiddenException extends IOException {
    private static final long serialVersionUID = 1L;

    ForbiddenException(String why) {
      super(why);
    }
  }

  private final RedisConnection.Server server;
  private final ImportTarget target;
  private final Optional<Duration> untilIdle;
  private final ProgressPrinter progress;
  private CommandReplay replay;
  private @Nullable RedisConnection control;
  private String id = ""; // of the server's history
  private int copies;
  private boolean hasCopy;
  private boolean isEnding;
  private long writesAtEnd;
  private long lastRound = System.nanoTime();
  private long lastWrite = System.nanoTime();
  private volatile long committed; // like offset
  private long offset; // in the server's history, after the last replayed command
  private volatile boolean hasCaughtUp;
  private volatile boolean isAskedToEnd;

  RedisFollower(
      RedisConnection.Server server,
      ImportTarget target,
      Optional<Duration> untilIdle,
      ProgressPrinter progress) {
    this.server = server;
    this.target = target;
    this.untilIdle = untilIdle;
    this.progress = progress;
    this.replay = new CommandReplay(target, true);
  }

  /** Makes {@link #run} end in order. Returns false if it is too early for that. Thread-safe. */
  boolean askToEnd() {
    isAskedToEnd = hasCaughtUp;
    return isAskedToEnd;
  }

  CommandReplay replay() {
    return replay;
  }

  /** Follows until the end. Returns whether the server's clients had stopped writing by then. */
  boolean run() throws IOException, InterruptedException {
    while (true) {
      try (RedisConnection link = RedisConnection.open(server)) {
        synchronize(link);
        Thread.startVirtualThread(() -> acknowledge(link));
        return follow(link.in());
      } catch (IOException | ImportException e) {
        boolean mayPass = e instanceof IOException && !(e instanceof RdbException) && copies > 0;
        if (!mayPass || isAskedToEnd || since(lastRound).compareTo(PATIENCE) > 0) {
          if (hasCopy) { // it may be all that is left of the data
            replay.startExpiry();
          }
          throw e;
        }
        progress.update("memdi: the link to Redis is broken, connecting again: " + e.getMessage());
        Thread.sleep(PAUSE);
      } finally {
        closeControl();
      }
    }
  }

  private void synchronize(RedisConnection link) throws IOException {
    for (List<String> option :
        List.of(List.of("capa", "eof", "capa", "psync2"), List.of("version", "9.0.0"))) {
      try {
        var _ = link.call("REPLCONF", option);
      } catch (RespInput.ErrorReply e) {
        // Only Valkey knows a version: without it, it sends no TTLs of fields.
      }
    }
    String[] answer;
    try {
      answer =
          link.call("PSYNC", hasCopy ? id : "?", hasCopy ? offset + 1 : -1)
              .getFirst()
              .utf8()
              .split(" ", -1);
    } catch (RespInput.ErrorReply e) {
      String why = String.valueOf(e.getMessage());
      if (why.startsWith("NOMASTERLINK ")) {
        throw new IOException(NO_PRIMARY, e);
      }
      throw why.matches("(LOADING|BUSY) .*") || copies > 0 ? e : new ForbiddenException(why);
    }
    if (answer[0].equals("CONTINUE")) {
      id = answer.length > 1 ? answer[1] : id;
      progress.print("the link to Redis is back, and no write was missed");
      return;
    }
    if (answer.length != 3 || !answer[2].matches("\\d{1,18}")) {
      throw new ImportException(
          "%s answers PSYNC with '%s'".formatted(server, String.join(" ", answer)));
    } else if (hasCopy && !answer[1].equals(id)) { // it may have restarted without its data
      throw new ImportException(
          "%s has restarted, or is another server. memdi keeps what it has: run the import again to replace that"
              .formatted(server));
    } else if (++copies > MOST_COPIES) {
      throw new ImportException(
          "the link to Redis broke %d times: raise its repl-backlog-size and client-output-buffer-limit for replicas"
              .formatted(MOST_COPIES));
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
    RespInput in = link.in();
    String head = in.line(); // the length, or a mark that also follows the snapshot
    hasCaughtUp = false;
    target.begin();
    hasCopy = false;
    isEnding = false;
    replay = new CommandReplay(target, true);
    link.whenReading(() ->
        progress.update(
            "copying: %s, %s"
                .formatted(ProgressPrinter.bytes(in.position()), ImportCommand.amount(replay))));
    try {
      var _ = RdbReader.read(in, replay);
      in.skipNBytes(head.startsWith("$EOF:") ? head.length() - "$EOF:".length() : 0);
    } finally {
      link.whenReading(() -> {});
      lastRound = System.nanoTime();
    }
    hasCopy = true;
    lastWrite = lastRound;
    progress.print(
        "copied %s; following the writes. No key expires in memdi until this command ends"
            .formatted(ProgressPrinter.keys(replay.keys())));
  }

  /** Redis sends no writes before the first acknowledgement, and drops a silent replica. */
  private void acknowledge(RedisConnection link) {
    try {
      while (true) {
        link.send(List.of(CommandReplay.words("REPLCONF", "ACK", committed)));
        Thread.sleep(PAUSE);
      }
    } catch (IOException | InterruptedException e) {
      // the link is closed
    }
  }

  private boolean follow(RespInput in) throws IOException, InterruptedException {
    while (!isEnding) {
      boolean isLast = isAskedToEnd;
      Duration lag = round(in);
      if (!hasCaughtUp && lag.compareTo(CAUGHT_UP) < 0) {
        hasCaughtUp = true;
        progress.print(
            "memdi has caught up. To switch the clients, stop their writes to Redis"
                + (untilIdle.isPresent() ? "" : ", and then press Ctrl-C"));
      }
      progress.update(
          "following: lag %d ms, %s".formatted(lag.toMillis(), ImportCommand.amount(replay)));
      isEnding =
          isLast
              || (hasCaughtUp
                  && untilIdle
                      .filter(
                          idle -> since(lastWrite).minus(lag).compareTo(idle) >= 0 || idle.isZero())
                      .isPresent());
      writesAtEnd = replay.writes() - replay.deletions();
      Thread.sleep(ROUND.minus(lag));
    }
    replay.startExpiry();
    Thread.sleep(PAUSE); // a client that still writes shows now
    var _ = round(in);
    return replay.writes() - replay.deletions() == writesAtEnd;
  }

  /** Applies all writes that the server has now, and returns how long that took. */
  private Duration round(RespInput in) throws IOException {
    long begun = System.nanoTime();
    Map<String, String> info = replicationInfo();
    if (!id.equals(info.get("master_replid"))) {
      throw new IOException("Redis has another replication ID");
    } else if ("down".equals(info.get("master_link_status"))) {
      throw new IOException(NO_PRIMARY);
    }
    long goal = Long.parseLong(info.getOrDefault("master_repl_offset", ""));
    long writes = replay.writes() - replay.deletions();
    for (int count = 1; offset < goal; count++) {
      long start = in.position();
      replay.command(in.command());
      offset += in.position() - start;
      lastRound = System.nanoTime();
      if (count % 1024 == 0) {
        progress.update(
            "catching up: lag %d ms, %s behind"
                .formatted(since(begun).toMillis(), ProgressPrinter.bytes(goal - offset)));
      }
    }
    target.flush();
    committed = offset;
    lastRound = System.nanoTime();
    lastWrite = replay.writes() - replay.deletions() == writes ? lastWrite : lastRound;
    return since(begun);
  }

  /** Redis' {@code timeout} closes the second connection while it is idle, as in a long round. */
  private Map<String, String> replicationInfo() throws IOException {
    if (control != null) {
      try {
        return control.info("replication");
      } catch (IOException e) {
        closeControl();
      }
    }
    control = RedisConnection.open(server);
    return control.info("replication");
  }

  private void closeControl() throws IOException {
    if (control != null) {
      control.close();
      control = null;
    }
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
