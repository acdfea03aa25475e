package dev.memdi.resharding.copy;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.ShardGeneration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to copy a generation into the next, on its driver's node. Its public methods are
 * thread-safe.
 *
 * <p>It polls all nodes, and starts each old shard's copier on the first node that reports leading
 * that shard. A copier stays there, whoever leads later.
 */
public final class CopyAttempt {
  /**
   * How far the copiers are.
   *
   * @param ready whether all keys were copied, and the rounds are short enough for a switch
   * @param failure why the attempt has ended. A switch in flight may still have committed
   */
  public record Progress(
      long copiedBytes, long totalBytes, boolean ready, Optional<String> failure) {}

  /**
   * The end of a switch. Only old shard 0 knows for certain whether it has committed.
   *
   * @param pause the time from the request for the locks to the result; zero if none is known
   * @param problem why the switch was aborted or is in doubt; the copy then continues
   */
  public record SwitchResult(Duration pause, Optional<String> problem) {
    static SwitchResult failed(String problem) {
      return new SwitchResult(Duration.ZERO, Optional.of(problem));
    }
  }

  /** The attempt fails if a copier is silent for this long. */
  static final Duration MAX_SILENCE = Duration.ofSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration MAX_START = Duration.ofMinutes(1);
  private static final Progress NONE = new Progress(0, 0, false, Optional.empty());

  /** Below the default timeout of requests. */
  private static final int MAX_PAUSE_SECONDS = 3;

  private record Placed(NodeId node, Progress progress, long heardAt) {}

  private final ShardGeneration from;
  private final ShardGeneration to;
  private final CopyWorker worker;
  private final CopyMessenger messenger;
  private final TaskScope scope;
  private final long startedAt;
  private final SortedMap<Integer, Placed> copiers = new TreeMap<>();
  private @Nullable NodeId firstLeader; // of old shard 0
  private int pauses; // the switches that have made clients wait
  private volatile Progress progress = NONE;

  CopyAttempt(
      ShardGeneration from,
      ShardGeneration to,
      CopyWorker worker,
      CopyMessenger messenger,
      Runnable whenEnded) {
    this.from = from;
    this.to = to;
    this.worker = worker;
    this.messenger = messenger;
    this.startedAt = worker.millis();
    this.scope =
        new TaskScope(
            worker,
            failure -> {
              publish(failure.or(() -> Optional.of("the copy was stopped")));
              messenger.sendToAll(to, new CopyMessage.Stop());
              whenEnded.run();
            });
  }

  public Progress progress() {
    return progress;
  }

  /** Tries once to retire the old generation. Calls {@code whenDone} once, on any thread. */
  public void trySwitch(Consumer<SwitchResult> whenDone) {
    worker.execute(() -> {
      if (scope.hasEnded() || firstLeader == null || copiers.size() < from.shards()) {
        whenDone.accept(SwitchResult.failed(progress.failure().orElse("the copy has not begun")));
      } else {
        long call =
            messenger.expect(
                firstLeader,
                SwitchRun.TIMEOUT,
                result -> {
                  pauses += result.pause().isZero() ? 0 : 1;
                  whenDone.accept(result);
                });
        messenger.send(
            firstLeader,
            to,
            new CopyMessage.Switch(
                call, from, copiers.values().stream().map(Placed::node).toList(), maxPause()));
      }
    });
  }

  /** Stops the copiers. It does not cancel a switch in flight. */
  public void stop() {
    scope.execute(scope::end);
  }

  /** A switch takes about ten round trips, so between distant regions a second is never enough. */
  private Duration maxPause() {
    return Duration.ofSeconds(Math.clamp(pauses, 1, MAX_PAUSE_SECONDS));
  }

  void poll() {
    messenger.sendToAll(to, new CopyMessage.Poll(from));
    scope.schedule(POLL_INTERVAL, this::poll);
    for (int source = 0; source < from.shards(); source++) {
      Placed copier = copiers.get(source);
      if (copier == null && worker.millis() - startedAt > MAX_START.toMillis()) {
        scope.fail(nameOf(source) + " has no leader that has started the new shards");
      } else if (copier != null && worker.millis() - copier.heardAt() > MAX_SILENCE.toMillis()) {
        fail(source, copier.node(), "the node does not answer");
      }
    }
  }

  void reported(NodeId node, CopyMessage.Report report) {
    for (int source : report.led()) {
      firstLeader = source == 0 ? node : firstLeader;
      if (copiers.putIfAbsent(source, new Placed(node, NONE, worker.millis())) == null) {
        messenger.send(node, to, new CopyMessage.Start(from, source));
      }
    }
    report
        .copiers()
        .forEach((source, latest) ->
            copiers.computeIfPresent(
                source,
                (_, known) ->
                    known.node().equals(node) ? new Placed(node, latest, worker.millis()) : known));
    publish(Optional.empty());
    copiers.forEach((source, copier) ->
        copier.progress().failure().ifPresent(why -> fail(source, copier.node(), why)));
  }

  void nodeLeft(NodeId node) {
    copiers.forEach((source, copier) -> {
      if (copier.node().equals(node)) {
        fail(source, node, "the node has stopped");
      }
    });
  }

  private void fail(int source, NodeId node, String why) {
    scope.fail(
        "the copy of %s on node %s has failed: %s".formatted(nameOf(source), node.name(), why));
  }

  private String nameOf(int source) {
    return Keyspaces.nameOf(from.first() + source);
  }

  private void publish(Optional<String> failure) {
    List<Progress> all = copiers.values().stream().map(Placed::progress).toList();
    progress =
        new Progress(
            all.stream().mapToLong(Progress::copiedBytes).sum(),
            all.stream().mapToLong(Progress::totalBytes).sum(),
            failure.isEmpty()
                && all.size() == from.shards()
                && all.stream().allMatch(Progress::ready),
            failure);
  }
}
