package dev.memdi.edge.resp.command.hot;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.edge.resp.command.server.ProcessFigures;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.statistics.LoadSample;
import dev.memdi.statistics.LoadSample.Metric;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** This node's part of the cluster's one {@code HOTKEYS} session. Thread-safe. */
final class HotKeysSession implements Peers.Service {
  /** The kinds of notes. The positions are sent, so new ones go at the end. */
  enum Question {
    /** Has the name of a keyspace, and gets a {@link Report} unless the node has no session. */
    GET,
    /** Has the time of the start, which names the session, and the options. */
    START,
    /** Has the name of the session, as has a reset. */
    STOP,
    RESET
  }

  /** The sums of a session. The positions are sent, so new ones go at the end. */
  enum Total {
    NANOS,
    SELECTED_NANOS,
    BYTES,
    SELECTED_BYTES,
    USER_MILLIS,
    SYSTEM_MILLIS
  }

  /** {@code keys} has a {@link KeyRanking} for each metric of the options. */
  record Report(
      long start,
      boolean isActive,
      long millis,
      HotKeysOptions options,
      List<Long> totals,
      ByteReader keys) {
    long total(Total which) {
      return totals.get(List.of(Total.values()).indexOf(which));
    }

    static Report read(Bytes answer) {
      ByteReader in = new ByteReader(answer);
      return new Report(
          in.takeLong(),
          in.takeBoolean(),
          in.takeLong(),
          HotKeysOptions.read(in),
          in.takeList("totals", in::takeLong),
          in);
    }
  }

  private record Moment(long nanos, ProcessFigures.Cpu cpu) {}

  private record Run(
      long start,
      HotKeysOptions options,
      LoadSample sample,
      Moment began,
      CompletableFuture<Boolean> stop,
      CompletableFuture<Moment> ended) {}

  static final List<Question> QUESTIONS = List.of(Question.values());

  private final RespBackend backend;
  private @Nullable Run run;

  HotKeysSession(RespBackend backend) {
    this.backend = backend;
  }

  @Override
  public synchronized Bytes handle(NodeId from, PeerNote note) {
    Question question = QUESTIONS.get(note.kind());
    if (question == Question.GET) {
      return run == null ? Bytes.EMPTY : report(run, note.name().utf8());
    }
    if (run != null) {
      if (run.start > note.number()) {
        return Bytes.EMPTY; // a late note; or of two concurrent starts, all nodes keep the same one
      }
      run.stop.complete(true);
    }
    if (question != Question.STOP) {
      run =
          question == Question.START
              ? start(note.number(), HotKeysOptions.read(new ByteReader(note.body())))
              : null;
    }
    return Bytes.EMPTY;
  }

  private Run start(long start, HotKeysOptions options) {
    CompletableFuture<Boolean> stop = new CompletableFuture<>();
    if (options.seconds() > 0) {
      var _ = stop.completeOnTimeout(true, options.seconds(), TimeUnit.SECONDS);
    }
    LoadSample sample = new LoadSample(options.metrics(), options.ratio(), options.slots());
    backend.statistics().node().sampling().run(sample, stop);
    return new Run(start, options, sample, now(), stop, stop.thenApply(_ -> now()));
  }

  private Moment now() {
    return new Moment(backend.clock().nanos(), ProcessFigures.cpu());
  }

  private Bytes report(Run run, String keyspace) {
    Moment end = run.ended.getNow(now());
    ByteWriter out = new ByteWriter();
    out.putLong(run.start);
    out.putBoolean(!run.stop.isDone());
    out.putLong((end.nanos - run.began.nanos) / 1_000_000);
    run.options.write(out);
    out.putList(
        List.of(Total.values()),
        total ->
            out.putLong(
                switch (total) {
                  case NANOS, SELECTED_NANOS -> run.sample.total(Metric.CPU, total != Total.NANOS);
                  case BYTES, SELECTED_BYTES -> run.sample.total(Metric.NET, total != Total.BYTES);
                  case USER_MILLIS -> end.cpu.userMillis() - run.began.cpu.userMillis();
                  case SYSTEM_MILLIS -> end.cpu.systemMillis() - run.began.cpu.systemMillis();
                }));
    for (Metric metric : run.options.metrics()) {
      KeyRanking.write(
          run.sample.hottest(metric).entrySet().stream()
              .filter(it -> it.getKey().keyspace().equals(keyspace)),
          out);
    }
    return out.toBytes();
  }
}
