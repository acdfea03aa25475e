package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Sickness;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The node that clients should use, as this node knows it. It is only advice: every node serves
 * every key, so a stale answer loses nothing. Thread-safe.
 *
 * <p>The catalog names the primary. While it names none, the leader of the first shard stands in,
 * or else the first node that answers.
 */
public final class Primary {
  /** Receives each change, in order, on the thread of a node's actor. It must not block. */
  public interface Listener {
    /** {@code before} may have left the cluster. The first primary is not a change. */
    void changed(ClusterView.Node before, ClusterView.Node now);
  }

  /** A request to move the primary role to the node {@code to}, or to any node if that is empty. */
  public record HandOver(String from, Optional<String> to, Consumer<Boolean> whenDone) {
    public boolean isDoneBy(String primary) {
      return to.map(primary::equals).orElse(!primary.equals(from));
    }
  }

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private volatile Consumer<HandOver> handOvers = request -> request.whenDone().accept(false);
  private volatile Optional<ClusterView.Node> current = Optional.empty();
  private ClusterView view = ClusterView.EMPTY;
  private Optional<String> ofCatalog = Optional.empty();
  private Optional<String> firstLeader = Optional.empty();
  private boolean awaitsCatalog;

  /** The primary, with its addresses. Empty until this node has joined, and heard another one. */
  public Optional<ClusterView.Node> node() {
    return current;
  }

  public Optional<String> name() {
    return current.map(node -> node.id().name());
  }

  /** Why that node can't become the primary now, if it is sick. */
  public synchronized Optional<Sickness> sicknessOf(String name) {
    return Optional.ofNullable(view.sick().get(name));
  }

  /** Adds a listener, and returns the action that removes it. */
  public Runnable listen(Listener listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /**
   * Asks that another node than {@code from} becomes the primary.
   *
   * @return true once this node names another one, which may be at once. False if no other node can
   *     take over, or none has within a few seconds. It never fails
   */
  public CompletionStage<Boolean> handOver(String from) {
    return handOver(from, Optional.empty());
  }

  /** Like {@link #handOver(String)}, with a certain successor unless {@code to} is empty. */
  public CompletionStage<Boolean> handOver(String from, Optional<String> to) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    HandOver request = new HandOver(from, to, done::complete);
    if (name().filter(request::isDoneBy).isPresent()) {
      done.complete(true);
    } else {
      handOvers.accept(request);
    }
    return done;
  }

  /** Follows the catalog from now on: nothing changes before the next {@link #catalogNames}. */
  public synchronized void follow(Consumer<HandOver> executor) {
    handOvers = executor;
    awaitsCatalog = true;
  }

  /** The node that the catalog names, if this node is to follow it. */
  public synchronized void catalogNames(Optional<String> name) {
    if (awaitsCatalog || !name.equals(ofCatalog)) {
      awaitsCatalog = false;
      ofCatalog = name;
      update();
    }
  }

  synchronized void viewChanged(ClusterView changed) {
    view = changed;
    update();
  }

  synchronized void firstShardIsLedBy(String name) {
    firstLeader = Optional.of(name);
    update();
  }

  private void update() {
    if (awaitsCatalog) {
      return;
    }
    Optional<ClusterView.Node> before = current;
    Optional<ClusterView.Node> now =
        ofCatalog
            .flatMap(view::named)
            .or(() -> ofCatalog.isPresent() ? before : Optional.empty())
            .or(this::standIn)
            .or(() -> before);
    current = now;
    if (before.isPresent() && now.isPresent() && !isSame(before.get(), now.get())) {
      listeners.forEach(listener -> listener.changed(before.get(), now.get()));
    }
  }

  private Optional<ClusterView.Node> standIn() {
    return view.nodes().stream()
        .max(
            Comparator.comparing((ClusterView.Node node) -> view.reaches(node.id()))
                .thenComparing(node -> !view.reach().silent().contains(node.id()))
                .thenComparing(node -> node.resp().isPresent())
                .thenComparing(node -> !view.isSick(node.id().name()))
                .thenComparing(node -> firstLeader.equals(Optional.of(node.id().name())))
                .thenComparing(ClusterView.Node::id, Comparator.reverseOrder()));
  }

  private static boolean isSame(ClusterView.Node one, ClusterView.Node other) {
    return one.id().name().equals(other.id().name()) && one.resp().equals(other.resp());
  }
}
