package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Asks all nodes of the view one question, and collects their answers. A survey ends when all
 * reachable nodes have answered, or after {@link #PATIENCE}.
 */
final class ScatterGather<R> {
  /** How long answers are collected. */
  static final Duration PATIENCE = Duration.ofSeconds(1);

  private final TreeMap<Long, Open<R>> open = new TreeMap<>(); // by number
  private long last;
  private final NodeId self;
  private final Supplier<R> ownReport;
  private final BiFunction<Long, ClusterView.Node, Administrator.Remote> question;
  private final LongFunction<Administrator.Command> timeIsUp;
  private final TimerScheduler<Administrator.Command> timers;
  private final NodeRefs refs;

  private record Open<R>(
      TreeSet<NodeId> awaited,
      SortedMap<NodeId, R> reports,
      Consumer<SortedMap<NodeId, R>> whenDone) {}

  /**
   * @param question makes the message that asks another node, from the survey's number
   * @param timeIsUp makes the message that has the administrator {@link #close} the survey
   */
  ScatterGather(
      NodeId self,
      Supplier<R> ownReport,
      BiFunction<Long, ClusterView.Node, Administrator.Remote> question,
      LongFunction<Administrator.Command> timeIsUp,
      TimerScheduler<Administrator.Command> timers,
      NodeRefs refs) {
    this.self = self;
    this.ownReport = ownReport;
    this.question = question;
    this.timeIsUp = timeIsUp;
    this.timers = timers;
    this.refs = refs;
  }

  /**
   * Asks every node of the view, and passes the answers that arrived in time to {@code whenDone}.
   */
  void begin(ClusterView view, Consumer<SortedMap<NodeId, R>> whenDone) {
    begin(view, question, whenDone);
  }

  /** Begins a survey with a question of its own. */
  void begin(
      ClusterView view,
      BiFunction<Long, ClusterView.Node, Administrator.Remote> question,
      Consumer<SortedMap<NodeId, R>> whenDone) {
    TreeSet<NodeId> awaited =
        view.nodes().stream()
            .filter(n -> n.reachable() && !n.id().equals(self))
            .map(ClusterView.Node::id)
            .collect(Collectors.toCollection(TreeSet::new));
    long number = ++last;
    open.put(number, new Open<>(awaited, new TreeMap<>(), whenDone));
    for (ClusterView.Node node : view.nodes()) {
      if (!node.id().equals(self)) {
        refs.administrator(node.address()).tell(question.apply(number, node));
      }
    }
    Administrator.Command over = timeIsUp.apply(number);
    timers.startSingleTimer(over, over, PATIENCE);
    answered(number, self, ownReport.get());
  }

  void answered(long number, NodeId from, R report) {
    Open<R> survey = open.get(number);
    if (survey == null) {
      return;
    }
    survey.reports.put(from, report);
    survey.awaited.remove(from);
    if (survey.awaited.isEmpty()) {
      close(number);
    }
  }

  /** Ends a survey with the reports that arrived; has no effect if it has ended. */
  void close(long number) {
    timers.cancel(timeIsUp.apply(number));
    Open<R> survey = open.remove(number);
    if (survey != null) {
      survey.whenDone.accept(survey.reports);
    }
  }
}
