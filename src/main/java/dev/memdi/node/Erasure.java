package dev.memdi.node;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.statistics.NodeStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** One erasure on all nodes. Each polls the others, which join it when they are first asked. */
final class Erasure {
  // A node's report begins with its stage: 1 prepares, 2 erases, 3 has ended ("3 " if it failed).
  private static final String DOWN = "3 is down: start it, or remove it and wipe its disk";
  private static final String OLD = "3 runs an older release: upgrade it";
  private static final String RUNS = "Background append only file rewriting already in progress";

  final Map<Integer, Long> marks = new TreeMap<>(); // the index that each shard must save
  final PeerNote question; // its number is the time of the command
  private final Peers peers;
  private final Map<String, String> reports = new TreeMap<>();
  private final Map<String, Integer> silence = new TreeMap<>();
  private volatile String report = "1 begins";
  private volatile Verdict.Accepted status = new Verdict.Accepted("running");

  private Erasure(Peers peers, PeerNote question, ActorContext<NodeGuardian.Command> node) {
    this.peers = peers;
    this.question = question;
    NodeStatistics.of(node.getSystem()).erasure = () -> status;
    node.getSelf().tell(new NodeGuardian.Erase(this));
  }

  /** Lets a node join the erasures of others. Returns the command that begins one. */
  static Supplier<CompletableFuture<Verdict>> serve(
      Peers peers, ActorContext<NodeGuardian.Command> node) {
    Map<PeerNote, Erasure> runs = new ConcurrentHashMap<>();
    peers.serve(
        PeerNote.Topic.ERASURE,
        (_, it) -> Bytes.utf8(runs.computeIfAbsent(it, _ -> new Erasure(peers, it, node)).report));
    return () -> {
      if (runs.values().stream().anyMatch(run -> run.status.message().equals("running"))) {
        return CompletableFuture.completedFuture(new Verdict.Impossible(RUNS));
      }
      var note = new PeerNote(PeerNote.Topic.ERASURE, 0, System.currentTimeMillis(), Bytes.EMPTY);
      var _ = peers.askSelf(note);
      var verdict = new CompletableFuture<Verdict>();
      peers.ask(note, _ -> verdict.complete(new Verdict.Accepted("the nodes erase deleted data")));
      return verdict;
    };
  }

  /** Blocks until all nodes have ended. The catalog also has those that are down. */
  void run(ClusterCatalog catalog, NodeErasure steps) {
    catalog.holders().forEach(node -> reports.put(node, "1 has not answered"));
    try {
      steps.erase(this);
      awaitAll("3: done");
    } catch (RuntimeException e) {
      awaitAll("3 could not finish: " + e.getMessage());
    }
    status = new Verdict.Accepted(lines("3 ").isEmpty() ? "done" : "failed", lines("3 "));
  }

  /** Repeats a step until it waits for nothing. Gives up after 15 minutes without progress. */
  void await(Supplier<List<String>> step) {
    int idle = 0;
    for (List<String> left = step.get(); !left.isEmpty(); left = step.get()) {
      String next = "%.1s waits for %s (%d left)".formatted(report, left.getFirst(), left.size());
      idle = next.equals(report) ? idle + 1 : 0;
      poll(next);
      if (idle == 4500 || !lines("3 ").isEmpty()) {
        throw new IllegalStateException("it has given up its wait for " + left.getFirst());
      }
    }
  }

  /** Reports a stage, and waits until all nodes have reached it. */
  void awaitAll(String own) {
    do {
      poll(own);
    } while (reports.values().stream().anyMatch(other -> other.charAt(0) < own.charAt(0)));
  }

  private void poll(String own) {
    report = own;
    LockSupport.parkNanos(200_000_000);
    var asked = new CompletableFuture<Map<NodeId, Bytes>>();
    peers.ask(question, asked::complete);
    asked.join().put(peers.self(), Bytes.utf8(own));
    asked.join().forEach((node, it) -> reports.put(node.name(), it.isEmpty() ? OLD : it.utf8()));
    asked.join().keySet().forEach(node -> silence.remove(node.name()));
    reports.replaceAll(
        (node, it) -> silence.merge(node, 1, Integer::sum) > 30 && it.charAt(0) < '3' ? DOWN : it);
    status = new Verdict.Accepted("running", lines(""));
  }

  private List<String> lines(String start) {
    var nodes = reports.entrySet().stream().filter(it -> it.getValue().startsWith(start));
    return nodes.map(it -> "node " + it.getKey() + it.getValue().substring(1)).toList();
  }
}
