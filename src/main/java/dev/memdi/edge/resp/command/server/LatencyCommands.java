package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.ShownCommand;
import dev.memdi.edge.resp.dispatch.SlowCommands;
import dev.memdi.edge.resp.dispatch.SlowCommands.Spike;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.Latencies;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;

/** {@code SLOWLOG}, {@code MONITOR} and {@code LATENCY}. */
public final class LatencyCommands {
  private LatencyCommands() {}

  /** They run alone, since a command is recorded at the end of its batch. */
  public static List<CommandRow> rows() {
    return List.of(
        server("monitor", 1, call -> Plan.ok(() -> call.backend().monitors().add(call.client())))
            .admin(Need.STATUS)
            .noMulti(),
        parent("slowlog"),
        slowlog("get", -2, Need.STATUS, call -> list(call, slow(call).entries())),
        slowlog("waiting", -2, Need.STATUS, call -> list(call, slow(call).waits()))
            .group("memdi", Category.ADMIN),
        slowlog("len", 2, Need.STATUS, call -> Reply.integer(slow(call).entries().size())),
        slowlog("reset", 2, Need.OPERATE, LatencyCommands::resetSlowCommands),
        help("slowlog"),
        parent("latency"),
        latency("latest", 2, Need.STATUS, LatencyCommands::latest),
        latency("history", 3, Need.STATUS, LatencyCommands::history),
        latency("graph", 3, Need.STATUS, LatencyCommands::graph),
        latency("doctor", 2, Need.STATUS, LatencyCommands::doctor),
        latency("histogram", -2, Need.STATUS, LatencyCommands::histograms),
        latency("reset", -2, Need.OPERATE, LatencyCommands::resetSpikes),
        help("latency"));
  }

  private static CommandRow slowlog(
      String name, int arity, Need need, Function<Call, Reply> reply) {
    return row("slowlog|" + name, arity, reply).needs(need).flags(Command.Flag.ADMIN);
  }

  private static CommandRow latency(
      String name, int arity, Need need, Function<Call, Reply> reply) {
    return row("latency|" + name, arity, reply).admin(need);
  }

  private static CommandRow row(String name, int arity, Function<Call, Reply> reply) {
    return server(name, arity, call -> new Plan.Now(() -> reply.apply(call))).alone();
  }

  private static SlowCommands slow(Call call) {
    return call.backend().slow();
  }

  private static Reply list(Call call, List<SlowCommands.Entry> entries) {
    call.checkAtMostOneArgument();
    String error = "ERR count should be greater than or equal to -1";
    long count = call.size() == 2 ? 10 : call.in().integer(2, -1, Long.MAX_VALUE, error);
    return Reply.array(
        entries.stream()
            .limit(count < 0 ? Long.MAX_VALUE : count)
            .map(entry -> {
              ShownCommand shown = entry.command().get();
              return Reply.array(
                  Reply.integer(entry.id()),
                  Reply.integer(entry.second()),
                  Reply.integer(entry.micros()),
                  Reply.arrayOf(shown.argumentsFor(call.node().user()), Reply::bulk),
                  Reply.bulk(shown.address()),
                  Reply.bulk(shown.clientName()));
            })
            .toList());
  }

  private static Reply resetSlowCommands(Call call) {
    slow(call).resetEntries();
    return Reply.OK;
  }

  private static Reply latest(Call call) {
    return Reply.arrayOf(
        slow(call).spikes().entrySet(),
        event -> {
          Spike last = event.getValue().getLast();
          return Reply.array(
              Reply.bulk(event.getKey()),
              Reply.integer(last.second()),
              Reply.integer(last.millis()),
              Reply.integer(last.highest()));
        });
  }

  private static Reply history(Call call) {
    return Reply.arrayOf(
        slow(call).spikes().getOrDefault(call.text(2), List.of()),
        spike -> Reply.array(Reply.integer(spike.second()), Reply.integer(spike.millis())));
  }

  /** A bar for each spike, the newest last. */
  private static Reply graph(Call call) {
    List<Spike> all = slow(call).spikes().get(call.text(2));
    if (all == null) {
      throw new CommandException("ERR No samples available for event '" + call.text(2) + "'");
    }
    StringBuilder text = new StringBuilder(summary(call.text(2), all));
    for (Spike spike : all) {
      String bar = "#".repeat((int) Math.ceilDiv(40 * spike.millis(), all.getLast().highest()));
      text.append(
          Instant.ofEpochSecond(spike.second()) + " " + bar + " " + spike.millis() + " ms\n");
    }
    return Reply.verbatim(text.toString());
  }

  private static String summary(String event, List<Spike> all) {
    var millis = all.stream().mapToLong(Spike::millis).summaryStatistics();
    return "%s - high %s ms, low %s ms (all time high %s ms)\n"
        .formatted(event, millis.getMax(), millis.getMin(), all.getLast().highest());
  }

  private static Reply doctor(Call call) {
    StringBuilder text = new StringBuilder();
    slow(call).spikes().forEach((event, all) -> text.append(summary(event, all)));
    return Reply.verbatim(
        text.isEmpty()
            ? "This node has recorded no slow command. CONFIG SET latency-monitor-threshold sets the milliseconds from which it does; 0 means never.\n"
            : text
                + "SLOWLOG GET lists the slow commands, and SLOWLOG WAITING those that only waited. If no node has a slow one, check `memdi health`, and the metrics for changes of leader and pauses of the JVM.\n");
  }

  private static Reply resetSpikes(Call call) {
    List<String> named = arguments(call);
    return Reply.integer(slow(call).resetSpikes(event -> named.isEmpty() || named.contains(event)));
  }

  private static Reply histograms(Call call) {
    List<String> named = arguments(call);
    Map<String, Reply> found = new TreeMap<>();
    call.backend()
        .statistics()
        .calls()
        .forEach((name, calls) -> {
          Latencies.Counts times = calls.times().counts();
          if (times.total() > 0
              && (named.isEmpty()
                  || named.contains(name)
                  || named.contains(name.replaceFirst("\\|.*", "")))) {
            Map<String, Reply> fields =
                Map.of("calls", Reply.integer(times.total()), "histogram_usec", buckets(times));
            found.put(name, Reply.map(new TreeMap<>(fields)));
          }
        });
    return Reply.map(found);
  }

  /** The calls up to each power of two in microseconds, where their number grows. */
  private static Reply buckets(Latencies.Counts times) {
    long[] bounds =
        LongStream.range(0, 31)
            .map(n -> 1L << n)
            .filter(micros -> times.below(micros) > times.below(micros / 2))
            .toArray();
    return out -> {
      out.map(bounds.length);
      LongStream.of(bounds)
          .flatMap(micros -> LongStream.of(micros, times.below(micros)))
          .forEach(out::integer);
    };
  }

  private static List<String> arguments(Call call) {
    return call.words().stream().skip(2).map(Arguments::lower).toList();
  }
}
