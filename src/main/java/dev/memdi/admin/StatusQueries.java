package dev.memdi.admin;

import dev.memdi.admin.Administrator.Command;
import dev.memdi.admin.Administrator.SurveyMessage;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Findings;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.routing.StoredData;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * What an administrator asks all nodes: their state, their lost writes, and what their data takes.
 * Also answers these questions for its own node.
 */
final class StatusQueries {
  private final Supplier<Status.Node> ownState;
  private final Supplier<Status.NodeLosses> ownLosses;
  private final Supplier<NodeUsage> ownUsage;
  private final Findings ownFindings;
  private final MessageSender sender;
  private final ScatterGather<Administrator.Report> states;
  private final ScatterGather<Status.NodeLosses> losses;
  private final ScatterGather<NodeUsage> usage;
  private final ScatterGather<StoredData> stored;
  private final StoredData.Source ownStored;
  private final NodeId node;
  private final ActorRef<Command> replyTo;

  StatusQueries(
      Administrator.Parts parts,
      Supplier<Status.Node> ownState,
      ActorRef<Command> administrator,
      TimerScheduler<Command> timers,
      MessageSender sender) {
    NodeId self = parts.self().id();
    NodeRefs refs = parts.refs();
    this.ownState = ownState;
    this.ownLosses = parts.losses();
    this.ownUsage = parts.board()::usage;
    this.ownFindings = parts.board().findings();
    this.sender = sender;
    this.states =
        new ScatterGather<>(
            self,
            () -> ownReport(0, true),
            (number, node) ->
                new Administrator.Describe(
                    number, administrator, node.level() >= ClusterView.Node.FINDINGS),
            Administrator.SurveyOver::new,
            timers,
            refs);
    this.losses =
        new ScatterGather<>(
            self,
            ownLosses,
            (number, _) -> new Administrator.DescribeLosses(number, administrator),
            Administrator.LossSurveyOver::new,
            timers,
            refs);
    this.usage =
        new ScatterGather<>(
            self,
            ownUsage,
            (number, _) -> new Administrator.DescribeUsage(number, administrator),
            Administrator.UsageSurveyOver::new,
            timers,
            refs);
    this.node = self;
    this.replyTo = administrator;
    this.ownStored = parts.stored();
    this.stored =
        new ScatterGather<>(
            self,
            ownStored::stored,
            (number, _) -> new Administrator.DescribeStored(number, administrator, ""),
            Administrator.StoredSurveyOver::new,
            timers,
            refs);
  }

  void on(SurveyMessage message) {
    switch (message) {
      case Administrator.Describe(long survey, ActorRef<Command> replyTo, boolean findings) -> {
        Administrator.Report own = ownReport(survey, findings);
        sender.send(replyTo, own, AdministratorSerializer.sizeEstimate(own));
      }
      case Administrator.DescribeLosses(long survey, ActorRef<Command> replyTo) -> {
        Status.NodeLosses own = ownLosses.get();
        sender.send(
            replyTo,
            new Administrator.LossReport(survey, own),
            AdministratorSerializer.sizeEstimate(own));
      }
      case Administrator.DescribeUsage(long survey, ActorRef<Command> replyTo) -> {
        NodeUsage own = ownUsage.get();
        sender.send(
            replyTo,
            new Administrator.UsageReport(survey, own),
            AdministratorSerializer.sizeEstimate(own));
      }
      case Administrator.Report report ->
          states.answered(report.survey(), report.node().id(), report);
      case Administrator.LossReport(long survey, Status.NodeLosses report) ->
          losses.answered(survey, report.node(), report);
      case Administrator.UsageReport(long survey, NodeUsage report) ->
          usage.answered(survey, report.node(), report);
      case Administrator.DescribeStored asked -> {
        ownStored.dropUnused(asked.drop());
        asked
            .replyTo()
            .tell(new Administrator.StoredReport(asked.survey(), node, ownStored.stored()));
      }
      case Administrator.StoredReport report ->
          stored.answered(report.survey(), report.node(), report.data());
      case Administrator.StoredSurveyOver(long survey) -> stored.close(survey);
      case Administrator.SurveyOver(long survey) -> states.close(survey);
      case Administrator.LossSurveyOver(long survey) -> losses.close(survey);
      case Administrator.UsageSurveyOver(long survey) -> usage.close(survey);
    }
  }

  private Administrator.Report ownReport(long survey, boolean findings) {
    return new Administrator.Report(
        survey, ownState.get(), findings ? ownFindings.current() : List.of());
  }

  /** Collects the states of all nodes that answer. */
  void states(ClusterView view, Consumer<SortedMap<NodeId, Administrator.Report>> whenDone) {
    states.begin(view, whenDone);
  }

  /** Collects the lost writes of all nodes, and names the nodes that did not answer. */
  void losses(ClusterView view, Consumer<Status.Losses> whenDone) {
    losses.begin(
        view,
        reports ->
            whenDone.accept(
                new Status.Losses(
                    List.copyOf(reports.values()),
                    view.nodes().stream()
                        .map(ClusterView.Node::id)
                        .filter(id -> !reports.containsKey(id))
                        .toList())));
  }

  /**
   * Collects what the nodes have on disk, by their names. Nodes of earlier releases are not asked.
   *
   * @param drop a keyspace whose unused data they have to delete, or empty
   */
  void stored(ClusterView view, String drop, Consumer<Map<String, StoredData>> whenDone) {
    ownStored.dropUnused(drop);
    stored.begin(
        new ClusterView(
            view.nodes().stream()
                .filter(each -> each.level() >= ClusterView.Node.UNUSED_DATA)
                .toList()),
        (number, _) -> new Administrator.DescribeStored(number, replyTo, drop),
        reports -> {
          Map<String, StoredData> byName = new TreeMap<>();
          reports.forEach((id, data) -> byName.put(id.name(), data));
          whenDone.accept(byName);
        });
  }

  /** Collects what the data of all nodes that answer takes. */
  void usage(ClusterView view, Consumer<List<NodeUsage>> whenDone) {
    usage.begin(view, reports -> whenDone.accept(List.copyOf(reports.values())));
  }
}
