package dev.memdi.edge.resp.command.hot;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.plain;

import dev.memdi.access.Need;
import dev.memdi.access.User;
import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.feature.Feature;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.PeerNote.Topic;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.hot.HotKeysSession.Question;
import dev.memdi.edge.resp.command.hot.HotKeysSession.Report;
import dev.memdi.edge.resp.command.hot.HotKeysSession.Total;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.statistics.LoadSample.Metric;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code HOTKEYS} and {@code MEMDI TOP}. They cover all nodes, also with redirects. A node that
 * does not answer in time is left out.
 */
public final class HotKeysCommands {
  /** A start names its session, so it has random digits behind its milliseconds. */
  private static final long PER_MILLI = 1_000_000;

  private HotKeysCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("hotkeys"),
        plain("hotkeys|start", -2, HotKeysCommands::start).admin(Need.OPERATE).alone(),
        plain("hotkeys|stop", 2, HotKeysCommands::stop).admin(Need.OPERATE).alone(),
        plain("hotkeys|reset", 2, HotKeysCommands::reset).admin(Need.OPERATE).alone(),
        plain("hotkeys|get", 2, HotKeysCommands::get).admin(Need.STATUS).alone(),
        help("hotkeys"));
  }

  /** Answers the questions of all nodes from now on. */
  public static void serve(RespBackend backend) {
    backend.clients().peers().serve(Topic.HOT_KEYS, new HotKeysSession(backend));
    backend.clients().peers().serve(Topic.TOP, new RecentLoad(backend));
  }

  /** Plans a command that begins with the answers of all nodes, without the empty ones. */
  static Plan afterAsking(Call call, PeerNote note, BiConsumer<List<Bytes>, Consumer<Reply>> then) {
    if (!Feature.HOT_KEYS.isIn(call.level())) {
      throw new CommandException(
          "ERR this node has not joined, or a node has an earlier version: hot keys are sampled once all nodes are upgraded");
    }
    return new Plan.Later(whenDone -> ask(call, note, answers -> then.accept(answers, whenDone)));
  }

  private static void ask(Call call, PeerNote note, Consumer<List<Bytes>> then) {
    Peers peers = call.backend().clients().peers();
    Bytes own = peers.askSelf(note);
    peers.ask(
        note,
        others ->
            then.accept(
                Stream.concat(Stream.of(own), others.values().stream())
                    .filter(it -> !it.isEmpty())
                    .toList()));
  }

  /** A node that has restarted knows no session, so each subcommand first asks all for theirs. */
  private static Plan withReports(Call call, BiConsumer<List<Report>, Consumer<Reply>> then) {
    PeerNote note = note(Question.GET, 0, Bytes.utf8(call.router().keyspace().name()), Bytes.EMPTY);
    return afterAsking(
        call,
        note,
        (answers, reply) -> then.accept(answers.stream().map(Report::read).toList(), reply));
  }

  private static PeerNote note(Question question, long start, Bytes keyspace, Bytes options) {
    return new PeerNote(
        Topic.HOT_KEYS, HotKeysSession.QUESTIONS.indexOf(question), start, keyspace, options);
  }

  private static Plan start(Call call) {
    Bytes options = ByteWriter.encode(HotKeysOptions.parse(call)::write);
    Reply refusal = Reply.error("ERR hotkey tracking session already in progress");
    return change(call, Question.START, options, refusal);
  }

  private static Plan stop(Call call) {
    return change(call, Question.STOP, Bytes.EMPTY, Reply.NULL);
  }

  private static Plan reset(Call call) {
    Reply refusal = Reply.error("ERR hotkey tracking session in progress, stop tracking first");
    return change(call, Question.RESET, Bytes.EMPTY, refusal);
  }

  /** A stop needs an active session, and the other changes need that there is none. */
  private static Plan change(Call call, Question question, Bytes options, Reply refusal) {
    return withReports(
        call,
        (reports, reply) -> {
          if (isActive(reports) == (question == Question.STOP)) {
            long latest = latestStart(reports);
            long millis = Math.max(call.epochMillis(), latest / PER_MILLI + 1); // clocks differ
            long start = millis * PER_MILLI + ThreadLocalRandom.current().nextLong(PER_MILLI);
            PeerNote note =
                note(question, question == Question.START ? start : latest, Bytes.EMPTY, options);
            if (question != Question.START) {
              call.backend().clients().peers().sendToAll(note); // a stalled node gets no question
            }
            ask(call, note, _ -> reply.accept(Reply.OK));
          } else {
            reply.accept(refusal);
          }
        });
  }

  private static boolean isActive(List<Report> reports) {
    return reports.stream().anyMatch(Report::isActive);
  }

  private static long latestStart(List<Report> reports) {
    return reports.stream().mapToLong(Report::start).max().orElse(0);
  }

  private static Plan get(Call call) {
    User viewer = call.node().user();
    return withReports(
        call,
        (all, reply) -> {
          long start = latestStart(all);
          List<Report> latest = all.stream().filter(it -> it.start() == start).toList();
          reply.accept(
              all.isEmpty()
                  ? Reply.NULL
                  : Reply.array(Reply.map(fields(latest, isActive(all), viewer))));
        });
  }

  /** As in Redis, the costs of keys are those of the drawn commands alone. */
  private static Map<String, Reply> fields(List<Report> reports, boolean isActive, User viewer) {
    HotKeysOptions options = reports.getFirst().options();
    ToLongFunction<Total> sum = total -> reports.stream().mapToLong(it -> it.total(total)).sum();
    Map<String, Reply> fields = new LinkedHashMap<>();
    BiConsumer<String, @Nullable Long> put = // null leaves the field out
        (name, number) ->
            fields.compute(name, (_, _) -> number == null ? null : Reply.integer(number));
    long ratio = options.ratio();
    put.accept("tracking-active", isActive ? 1L : 0L);
    put.accept("sample-ratio", ratio);
    fields.put("selected-slots", ranges(options.slots()));
    boolean selects = !options.slots().isEmpty();
    long micros = sum.applyAsLong(Total.SELECTED_NANOS) / 1000;
    long bytes = sum.applyAsLong(Total.SELECTED_BYTES);
    put.accept("sampled-commands-selected-slots-us", selects && ratio > 1 ? micros / ratio : null);
    put.accept("all-commands-selected-slots-us", selects ? micros : null);
    put.accept("all-commands-all-slots-us", sum.applyAsLong(Total.NANOS) / 1000);
    put.accept(
        "net-bytes-sampled-commands-selected-slots", selects && ratio > 1 ? bytes / ratio : null);
    put.accept("net-bytes-all-commands-selected-slots", selects ? bytes : null);
    put.accept("net-bytes-all-commands-all-slots", sum.applyAsLong(Total.BYTES));
    put.accept("collection-start-time-unix-ms", reports.getFirst().start() / PER_MILLI);
    put.accept(
        "collection-duration-ms", reports.stream().mapToLong(Report::millis).max().orElse(0));
    boolean hasCpu = options.metrics().contains(Metric.CPU);
    put.accept("total-cpu-time-user-ms", hasCpu ? sum.applyAsLong(Total.USER_MILLIS) : null);
    put.accept("total-cpu-time-sys-ms", hasCpu ? sum.applyAsLong(Total.SYSTEM_MILLIS) : null);
    put.accept("total-net-bytes", options.metrics().contains(Metric.NET) ? bytes / ratio : null);
    for (Metric metric : options.metrics()) {
      KeyRanking ranking = new KeyRanking();
      reports.forEach(report -> ranking.add(report.keys(), viewer, /* joinsDatabases= */ true));
      long unit = metric == Metric.CPU ? 1000 * ratio : ratio;
      fields.put(
          metric == Metric.CPU ? "by-cpu-time-us" : "by-net-bytes",
          Reply.array(
              ranking.highest(options.count()).stream()
                  .flatMap(it ->
                      Stream.of(
                          Reply.bulk(it.getKey().shown()), Reply.integer(it.getValue() / unit)))
                  .toList()));
    }
    return fields;
  }

  private static Reply ranges(BitSet slots) {
    List<Reply> ranges = new ArrayList<>();
    for (int first = slots.nextSetBit(0); first >= 0; ) {
      int last = slots.nextClearBit(first) - 1;
      ranges.add(
          Reply.array(IntStream.of(first, last).distinct().mapToObj(Reply::integer).toList()));
      first = slots.nextSetBit(last + 1);
    }
    Reply all = Reply.array(Reply.integer(0), Reply.integer(HashSlot.SLOTS - 1));
    return Reply.array(ranges.isEmpty() ? List.of(all) : ranges);
  }
}
