package dev.memdi.resharding.copy;

import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.resharding.copy.CopyAttempt.SwitchResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Sends {@link CopyMessage}s to any node, also to this one, and matches calls with their answers.
 */
final class CopyMessenger {
  private final Peers peers;
  private final CopyWorker worker;
  private final Map<Long, Consumer<SwitchResult>> calls = new HashMap<>();
  private long lastCall;

  CopyMessenger(Peers peers, CopyWorker worker) {
    this.peers = peers;
    this.worker = worker;
  }

  void send(NodeId node, ShardGeneration to, CopyMessage message) {
    PeerNote note = CopyCodec.encode(to, message);
    if (node.equals(peers.self())) {
      var _ = peers.askSelf(note);
    } else {
      var _ = peers.send(node, note);
    }
  }

  /** Omits silent nodes, whose queues would only grow. */
  void sendToAll(ShardGeneration to, CopyMessage message) {
    send(peers.self(), to, message);
    peers.nodes().stream().filter(peers::answers).forEach(node -> send(node, to, message));
  }

  /**
   * Returns the number for a new call to a node. {@code whenDone} runs once, at the latest at the
   * timeout.
   */
  long expect(NodeId node, Duration timeout, Consumer<SwitchResult> whenDone) {
    long call = ++lastCall;
    calls.put(call, whenDone);
    worker.schedule(
        timeout,
        () ->
            answered(
                call,
                SwitchResult.failed("node %s has not answered in time".formatted(node.name()))));
    return call;
  }

  void answered(long call, SwitchResult result) {
    Consumer<SwitchResult> whenDone = calls.remove(call);
    if (whenDone != null) {
      whenDone.accept(result);
    }
  }
}
