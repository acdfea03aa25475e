package dev.memdi.cluster.admission;

import dev.memdi.config.Address;
import dev.memdi.config.PerSystem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Shows the decisions of the {@link AdmissionController} to a node's actors: whether they may use
 * the data directory, and with which nodes they may work. Without a controller, everything is
 * allowed. Thread-safe.
 */
public final class AdmissionStatus {
  private static final PerSystem<AdmissionStatus> INSTANCE =
      new PerSystem<>(_ -> new AdmissionStatus());

  /**
   * @param trust by address
   * @param others the trust in nodes that have sent no handshake and are not in the view
   * @param contacted the addresses from which a handshake has arrived
   */
  record Decisions(boolean isOpen, Map<String, Trust> trust, Trust others, Set<String> contacted) {}

  private final Set<String> missed = ConcurrentHashMap.newKeySet();
  private final List<Runnable> waiting = new ArrayList<>();
  private final SealScope seals = new SealScope();
  private volatile Decisions decisions =
      new Decisions(true, new HashMap<>(), Trust.TRUSTED, Set.of());
  private volatile Consumer<AdmissionController.Command> controller = _ -> {};
  private Outsiders outsiders = Outsiders.NONE;
  private Consumer<Outsiders> outsidersWatcher = _ -> {};
  private volatile boolean isNamed;
  private volatile boolean hasWritten;

  private AdmissionStatus() {}

  public static AdmissionStatus of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  public SealScope seals() {
    return seals;
  }

  /** Whether this node may use its data. */
  public boolean isOpen() {
    return decisions.isOpen();
  }

  /** Runs the action once this node may use its data, perhaps on another thread. */
  public synchronized void whenOpen(Runnable action) {
    if (isOpen()) {
      action.run();
    } else {
      waiting.add(action);
    }
  }

  /** Whether replicas may send to the node at that address: its handshake has been accepted. */
  public boolean maySendTo(String address) {
    Decisions now = decisions;
    if (now.trust().getOrDefault(address, now.others()) == Trust.TRUSTED) {
      return now.isOpen();
    }
    requestHandshake(address);
    return false;
  }

  /**
   * Whether replicas may take a message from that address. The sender has checked this node's
   * handshake, and its own handshake may still be in flight.
   */
  public boolean mayHear(String address) {
    Decisions now = decisions;
    if (!now.trust().getOrDefault(address, Trust.UNDECIDED).isExcluded()) {
      return now.isOpen();
    }
    requestHandshake(address);
    return false;
  }

  /** A replica has written to its log. */
  public void wrote() {
    if (!hasWritten) {
      hasWritten = true;
      controller.accept(new AdmissionController.Wrote());
    }
  }

  /**
   * Whether the node at that address has another cluster name. Requests its handshake if necessary.
   */
  public boolean hasOtherClusterName(Address node) {
    Decisions now = decisions;
    String address = node.toString();
    boolean hasOtherClusterName = now.trust().get(address) == Trust.OTHER_NAME;
    if (hasOtherClusterName || !now.contacted().contains(address)) {
      requestHandshake(address); // another node may have that address now
    }
    return hasOtherClusterName;
  }

  /**
   * Whether this node may ask that one to let it join. Pekko stops a node that is rejected, so a
   * node with a name of its cluster asks only those that have reported the same.
   */
  public boolean mayJoin(Address node) {
    return !hasOtherClusterName(node)
        && (!isNamed || decisions.contacted().contains(node.toString()));
  }

  /** Passes the outsiders to {@code watcher} after each change, on any thread. */
  public synchronized void watchOutsiders(Consumer<Outsiders> watcher) {
    outsidersWatcher = watcher;
    watcher.accept(outsiders);
  }

  synchronized void outsiders(Outsiders now) {
    if (!now.equals(outsiders)) {
      outsiders = now;
      outsidersWatcher.accept(now);
    }
  }

  private void requestHandshake(String address) {
    if (missed.add(address)) {
      controller.accept(new AdmissionController.Missed());
    }
  }

  /** Allows nothing until the controller decides. */
  void close(Consumer<AdmissionController.Command> receiver, boolean hasName) {
    decisions = new Decisions(false, new HashMap<>(), Trust.UNDECIDED, Set.of());
    controller = receiver;
    isNamed = hasName;
  }

  synchronized void decide(Decisions changed) {
    decisions = changed;
    if (changed.isOpen()) {
      waiting.forEach(Runnable::run);
      waiting.clear();
    }
  }

  /** The addresses that somebody has asked for in this round. */
  List<String> missed() {
    return List.copyOf(missed);
  }

  void nextRound() {
    missed.clear();
  }

  /** The next write is reported again. */
  void watchWrites() {
    hasWritten = false;
  }
}
