package dev.memdi.admin;

import dev.memdi.admin.Administrator.Answer;
import dev.memdi.admin.Administrator.Command;
import dev.memdi.admin.Administrator.Query;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.cluster.transport.MessageSender;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Scatter-gather queries to all nodes: their state, lost writes, usage and stored data. Also
 * answers these queries for this node. A query ends when all reachable nodes have answered, or
 * after {@link #TIMEOUT}.
 */
final class StatusQueries {
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  private record Open(
      Set<NodeId> awaited,
      SortedMap<NodeId, Answer> answers,
      Consumer<Collection<Answer>> whenDone) {}

  private final Administrator.Parts parts;
  private final Supplier<Status.Node> ownState;
  private final ActorRef<Command> administrator;
  private final TimerScheduler<Command> timers;
  private final MessageSender sender;
  private final Map<Long, Open> open = new TreeMap<>();
  private long last;

  StatusQueries(
      Administrator.Parts parts,
      Supplier<Status.Node> ownState,
      ActorRef<Command> administrator,
      TimerScheduler<Command> timers,
      MessageSender sender) {
    this.parts = parts;
    this.ownState = ownState;
    this.administrator = administrator;
    this.timers = timers;
    this.sender = sender;
  }

  /** Collects the states of all nodes that answer. */
  void states(ClusterView view, Consumer<List<Administrator.Report>> whenDone) {
    ask(view, Administrator.Describe::new, Administrator.Report.class, whenDone);
  }

  /** Collects the lost writes of all nodes, and names the nodes that did not answer. */
  void losses(ClusterView view, Consumer<Status.Losses> whenDone) {
    ask(
        view,
        Administrator.DescribeLosses::new,
        Administrator.LossReport.class,
        reports -> {
          List<NodeId> answered = reports.stream().map(Answer::from).toList();
          whenDone.accept(
              new Status.Losses(
                  reports.stream().map(Administrator.LossReport::losses).toList(),
                  view.ids().filter(id -> !answered.contains(id)).toList()));
        });
  }

  /** Collects the memory and disk use of all nodes that answer. */
  void usage(ClusterView view, Consumer<List<NodeUsage>> whenDone) {
    ask(
        view,
        Administrator.DescribeUsage::new,
        Administrator.UsageReport.class,
        reports ->
            whenDone.accept(reports.stream().map(Administrator.UsageReport::usage).toList()));
  }

  /**
   * Collects the keyspaces on each node's disk, by node name.
   *
   * @param drop a keyspace whose unused data the nodes have to delete, or empty
   */
  void stored(ClusterView view, String drop, Consumer<Map<String, StoredData>> whenDone) {
    ask(
        view,
        (query, replyTo) -> new Administrator.DescribeStored(query, replyTo, drop),
        Administrator.StoredReport.class,
        reports -> {
          Map<String, StoredData> byName = new TreeMap<>();
          reports.forEach(report -> byName.put(report.from().name(), report.data()));
          whenDone.accept(byName);
        });
  }

  private <A extends Answer> void ask(
      ClusterView view,
      BiFunction<Long, ActorRef<Command>, Query> question,
      Class<A> type,
      Consumer<List<A>> whenDone) {
    long query = ++last;
    Query asked = question.apply(query, administrator);
    Set<NodeId> awaited = new TreeSet<>();
    for (ClusterView.Node node : view.nodes()) {
      if (!node.id().equals(parts.self().id())) {
        parts.refs().administrator(node.address()).tell(asked);
        if (node.reachable()) {
          awaited.add(node.id());
        }
      }
    }
    open.put(
        query,
        new Open(
            awaited,
            new TreeMap<>(),
            answers ->
                whenDone.accept(
                    answers.stream().filter(type::isInstance).map(type::cast).toList())));
    Command timeout = new Administrator.QueryTimeout(query);
    timers.startSingleTimer(timeout, timeout, TIMEOUT);
    answered(ownAnswer(asked));
  }

  void answered(Answer answer) {
    Open query = open.get(answer.query());
    if (query != null) {
      query.answers.put(answer.from(), answer);
      query.awaited.remove(answer.from());
      if (query.awaited.isEmpty()) {
        close(answer.query());
      }
    }
  }

  /** Ends a query with the answers that have arrived. Has no effect if it has ended. */
  void close(long number) {
    timers.cancel(new Administrator.QueryTimeout(number));
    Open query = open.remove(number);
    if (query != null) {
      query.whenDone.accept(query.answers.values());
    }
  }

  /** Answers another node's query. */
  void reply(Query query) {
    Answer answer = ownAnswer(query);
    sender.send(query.replyTo(), answer, AdministratorSerializer.sizeEstimate(answer));
  }

  private Answer ownAnswer(Query query) {
    long number = query.query();
    return switch (query) {
      case Administrator.Describe _ ->
          new Administrator.Report(
              number, ownState.get(), parts.board().findings().current(), parts.board().engine());
      case Administrator.DescribeLosses _ ->
          new Administrator.LossReport(number, parts.losses().get());
      case Administrator.DescribeUsage _ ->
          new Administrator.UsageReport(number, parts.board().usage());
      case Administrator.DescribeStored describe -> {
        parts.stored().dropUnused(describe.drop());
        yield new Administrator.StoredReport(number, parts.self().id(), parts.stored().stored());
      }
    };
  }
}
