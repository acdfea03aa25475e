package dev.memdi.node.erasure;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.node.erasure.ErasureReports.Report;
import dev.memdi.node.erasure.ErasureReports.Stage;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.statistics.ErasureStatus;
import dev.memdi.statistics.NodeStatistics;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * One node's part in an erasure. No node coordinates it: each polls the others, and a node joins
 * when it is first asked.
 */
public final class Erasure {
  private static final Duration POLL = Duration.ofMillis(200);

  /** A step fails after this long without progress. */
  private static final Duration PATIENCE = Duration.ofMinutes(15);

  private final Peers peers;
  private final PeerNote question;
  private ErasureReports reports = new ErasureReports(List.of());
  private volatile Report own = new Report(Stage.PREPARING, "begins");
  private volatile ErasureStatus status = new ErasureStatus(ErasureStatus.State.RUNNING, List.of());

  private Erasure(Peers peers, PeerNote question) {
    this.peers = peers;
    this.question = question;
  }

  /**
   * Lets a node join the erasures of others. Returns the command that begins one.
   *
   * @param joined must {@link #start} it
   */
  public static Supplier<CompletableFuture<Verdict>> serve(
      Peers peers, ActorSystem<?> system, Consumer<Erasure> joined) {
    Map<PeerNote, Erasure> all = new ConcurrentHashMap<>();
    peers.serve(
        PeerNote.Topic.ERASURE,
        (_, question) ->
            all.computeIfAbsent(
                    question,
                    _ -> {
                      Erasure erasure = new Erasure(peers, question);
                      NodeStatistics.of(system).showErasure(() -> erasure.status);
                      joined.accept(erasure);
                      return erasure;
                    })
                .own
                .encode());
    return () ->
        all.values().stream().anyMatch(it -> it.status.state() == ErasureStatus.State.RUNNING)
            ? CompletableFuture.completedFuture(
                new Verdict.Impossible("Background append only file rewriting already in progress"))
            : begin(peers);
  }

  private static CompletableFuture<Verdict> begin(Peers peers) {
    var question = new PeerNote(PeerNote.Topic.ERASURE, 0, System.currentTimeMillis(), Bytes.EMPTY);
    var _ = peers.askSelf(question);
    var verdict = new CompletableFuture<Verdict>();
    peers.ask(
        question, _ -> verdict.complete(new Verdict.Accepted("the nodes erase deleted data")));
    return verdict;
  }

  /**
   * Runs the steps on a thread of their own, until all nodes have ended.
   *
   * @param nodes all that may have files, also those that are down
   */
  public void start(Collection<String> nodes, NodeErasure steps) {
    reports = new ErasureReports(nodes);
    Thread.ofPlatform().daemon().name("memdi-erasure").start(() -> run(steps));
  }

  private void run(NodeErasure steps) {
    Report last = new Report(Stage.DONE, "is done");
    try {
      steps.erase(this);
    } catch (RuntimeException e) {
      last = new Report(Stage.FAILED, "could not finish: " + e.getMessage());
    }
    do {
      poll(last);
    } while (!reports.allHaveReached(Stage.DONE));
  }

  /** The time of the command. */
  long begunMillis() {
    return question.number();
  }

  /** Repeats a step until it names nothing that it waits for. */
  void await(Supplier<List<String>> step) {
    long idle = 0;
    for (List<String> left = step.get(); !left.isEmpty(); left = step.get()) {
      var next =
          new Report(own.stage(), "waits for %s (%d left)".formatted(left.getFirst(), left.size()));
      idle = next.equals(own) ? idle + 1 : 0;
      poll(next);
      if (idle > PATIENCE.dividedBy(POLL) || reports.hasFailure()) {
        throw new IllegalStateException("it has given up its wait for " + left.getFirst());
      }
    }
  }

  /** Returns when no node can send a deleted value any more. */
  void awaitAllPrepared() {
    do {
      poll(new Report(Stage.ERASING, "waits until the other nodes are prepared"));
    } while (!reports.allHaveReached(Stage.ERASING));
  }

  private void poll(Report report) {
    own = report;
    LockSupport.parkNanos(POLL.toNanos());
    var asked = new CompletableFuture<Map<NodeId, Bytes>>();
    peers.ask(question, asked::complete);
    Map<String, Report> answers = new HashMap<>();
    asked.join().forEach((node, answer) -> answers.put(node.name(), Report.decode(answer)));
    answers.put(peers.self().name(), report);
    reports.polled(answers);
    status = reports.status();
  }
}
