package dev.memdi.cluster.peer;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.peer.PeerNote.Topic;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends {@link PeerNote}s to the other nodes, and reports when they have handled them. The notes to
 * one node are handled in order, and at most once. They are resent until that node is removed, so
 * one is lost only if its queue is full.
 *
 * <p>Thread-safe. Services and callbacks never run under its lock, so they may have their own.
 */
public final class Peers {
  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);
  private static final Duration TICK = Duration.ofMillis(100);
  private static final int REMEMBERED_REMOVALS = 1024;

  /** The surroundings of a node. A message may be lost, late or duplicated. */
  public interface Network {
    void send(String address, NoteMessage message);

    void forget(String address);

    void schedule(Duration delay, Runnable task);

    /** The time of a monotonic clock. */
    long millis();
  }

  /** Handles the notes of one topic. It must not block. */
  public interface Service {
    /** Returns the answer if the note is a question, else no bytes. */
    Bytes handle(NodeId from, PeerNote note);

    /** Whether a note must wait. Its sender then sends no further ones. */
    default boolean delays(PeerNote note) {
      return false;
    }
  }

  /** A service that keeps state for or from each other node. */
  public interface StatefulService extends Service {
    /** That node is new, or has missed notes: {@link #sendState} all that it must know. */
    void greet(NodeId node);

    /** That node is gone. */
    void forget(NodeId node);
  }

  private static final class Other {
    final NodeId id;
    final String address;
    final PeerQueue queue = new PeerQueue();
    final Queue<Wait> waits = new ArrayDeque<>();
    boolean isInView;
    boolean hasEnded;
    boolean hasAcknowledged;
    boolean hasMissedNotes;
    NoteMessage.@Nullable Handled lastHandled; // of its notes
    long repeatedInTick;

    Other(NodeId id, String address) {
      this.id = id;
      this.address = address;
    }
  }

  /** A caller that waits until several nodes have handled the notes up to a position. */
  private static final class Wait {
    final long position;
    final long since;
    final boolean isQuestion;
    final Consumer<SortedMap<NodeId, Bytes>> whenDone;
    final SortedMap<NodeId, Bytes> answers = new TreeMap<>();
    int open;

    Wait(long position, long since, boolean isQuestion, Consumer<SortedMap<NodeId, Bytes>> done) {
      this.position = position;
      this.since = since;
      this.isQuestion = isQuestion;
      this.whenDone = done;
    }

    void release(List<Runnable> then) {
      if (--open == 0) {
        then.add(() -> whenDone.accept(answers));
      }
    }
  }

  private final NodeId self;
  private final String address;
  private final Network network;
  private final Map<Topic, Service> services =
      Collections.synchronizedMap(new EnumMap<>(Topic.class));
  private final SortedMap<NodeId, Other> peers = new TreeMap<>();
  private final SequencedSet<NodeId> removed = new LinkedHashSet<>(); // their messages may be late
  private final AtomicLong position = new AtomicLong();
  private boolean ticks;
  private volatile boolean flooded;

  public Peers(NodeId self, String address, Network network) {
    this.self = self;
    this.address = address;
    this.network = network;
  }

  /** The peers of a server that never has any. */
  public static Peers none() {
    return new Peers(
        new NodeId("alone", 0),
        "",
        new Network() {
          @Override
          public void forget(String address) {}

          @Override
          public void send(String address, NoteMessage message) {}

          @Override
          public void schedule(Duration delay, Runnable task) {}

          @Override
          public long millis() {
            return 0;
          }
        });
  }

  public NodeId self() {
    return self;
  }

  /**
   * The first service of a topic stays: that of the first Redis server, if there are several.
   * Returns it.
   */
  public Service serve(Topic topic, Service service) {
    return services.computeIfAbsent(topic, _ -> service);
  }

  /** The other nodes. */
  public synchronized List<NodeId> nodes() {
    return List.copyOf(peers.keySet());
  }

  /** The other nodes, without those whose process is known to have ended. */
  public synchronized List<NodeId> running() {
    return peers.values().stream().filter(peer -> !peer.hasEnded).map(peer -> peer.id).toList();
  }

  public synchronized void processEnded(NodeId node) {
    Optional.ofNullable(peers.get(node)).ifPresent(peer -> peer.hasEnded = true);
  }

  /** Whether a node is known and answers. Its clients count only so long. */
  public synchronized boolean answers(NodeId node) {
    Other peer = peers.get(node);
    return peer != null && !peer.queue.isSilentFor(PeerQueue.WAIT_MILLIS, network.millis());
  }

  /** Whether that many times the limit of bytes waits for a node that still takes notes. */
  public synchronized boolean isCongested(int times) {
    long now = network.millis();
    return peers.values().stream()
        .map(peer -> peer.queue)
        .anyMatch(queue ->
            queue.bytes() > times * PeerQueue.FULL_BYTES
                && !queue.isSilentFor(PeerQueue.STUCK_MILLIS, now));
  }

  /** Whether even small messages must wait, or they would soon be dropped. Takes no lock. */
  public boolean isFlooded() {
    return flooded;
  }

  /** Grows with each note that is sent. */
  public long position() {
    return position.get();
  }

  /** Returns false if the node is unknown, or if its queue is full. */
  public synchronized boolean send(NodeId to, PeerNote note) {
    Other peer = peers.get(to);
    if (peer == null) {
      return false;
    }
    if (!peer.queue.hasCapacityFor(note, network.millis())) {
      if (!peer.hasMissedNotes) {
        LOG.warn("dropping published messages for node {} until it answers in time", to.name());
      }
      peer.hasMissedNotes = true;
      return false;
    }
    enqueue(peer, note);
    return true;
  }

  public synchronized void sendToAll(PeerNote note) {
    peers.keySet().forEach(node -> send(node, note));
  }

  /**
   * Sends a note of {@link StatefulService#greet}. It is never dropped: the state has its own
   * limit.
   */
  public synchronized void sendState(NodeId to, PeerNote note) {
    Other peer = peers.get(to);
    if (peer != null) {
      enqueue(peer, note);
    }
  }

  /**
   * Runs {@code then} when the nodes that do not lag have handled all notes up to a {@link
   * #position}. That takes about a second at most. It may run on any thread, or at once.
   */
  public void whenHandled(long upTo, Runnable then) {
    synchronized (this) {
      Wait wait = new Wait(upTo, network.millis(), false, _ -> then.run());
      for (Other peer : peers.values()) {
        if (!peer.queue.lags() && peer.queue.holds(upTo)) {
          peer.waits.add(wait);
          wait.open++;
        }
      }
      if (wait.open > 0) {
        return;
      }
    }
    then.run();
  }

  /** Asks all nodes, and passes on the answers that come within about a second. */
  public void ask(PeerNote question, Consumer<SortedMap<NodeId, Bytes>> whenDone) {
    synchronized (this) {
      long now = network.millis();
      Wait wait = new Wait(position.incrementAndGet(), now, true, whenDone);
      for (Other peer : peers.values()) {
        if (answers(peer.id)) {
          peer.waits.add(wait);
          wait.open++;
          peer.queue.add(new PeerQueue.Queued(question, wait.position, now, true));
          transmit(peer, now);
        }
      }
      if (wait.open > 0) {
        return;
      }
    }
    whenDone.accept(new TreeMap<>());
  }

  /** The answer of this node's own service to a question. */
  public Bytes askSelf(PeerNote question) {
    return answerTo(self, question);
  }

  private void enqueue(Other peer, PeerNote note) {
    long now = network.millis();
    peer.queue.add(new PeerQueue.Queued(note, position.incrementAndGet(), now, false));
    if (peer.queue.isFlooded(now)) {
      flooded = true; // until a tick finds otherwise
    }
    transmit(peer, now);
  }

  private void transmit(Other peer, long now) {
    List<PeerNote> notes = peer.queue.toSend(now);
    if (notes != null) {
      network.send(
          peer.address,
          new NoteMessage.Notes(
              self,
              peer.id.incarnation(),
              address,
              peer.queue.sequence(),
              !peer.hasAcknowledged,
              notes));
    }
    if (!ticks && !peer.queue.isEmpty()) {
      ticks = true;
      network.schedule(TICK, () -> locked(this::tick));
    }
  }

  /** Makes a change under the lock, and then runs the callbacks that it has collected. */
  private void locked(Consumer<List<Runnable>> change) {
    List<Runnable> then = new ArrayList<>();
    synchronized (this) {
      change.accept(then);
    }
    then.forEach(Runnable::run);
  }

  private void tick(List<Runnable> then) {
    ticks = false;
    long now = network.millis();
    for (Other peer : List.copyOf(peers.values())) {
      // A peer that has never answered is starting, and nobody notices a lag without waiting.
      if (peer.queue.beginsToLag(now) && peer.hasAcknowledged && !peer.waits.isEmpty()) {
        LOG.info("node {} is slow or silent: publishers no longer wait for it", peer.id.name());
      }
      peer.waits.removeIf(wait -> {
        boolean isOver =
            wait.isQuestion ? now - wait.since >= PeerQueue.WAIT_MILLIS : peer.queue.lags();
        if (isOver) {
          if (wait.isQuestion) {
            peer.queue.withdraw(wait.position);
          }
          wait.release(then);
        }
        return isOver;
      });
      if (!peer.isInView && peer.queue.isSilentFor(PeerQueue.STUCK_MILLIS, now)) {
        remove(peer, then);
      } else {
        transmit(peer, now);
      }
    }
    flooded = peers.values().stream().anyMatch(peer -> peer.queue.isFlooded(now));
  }

  /** Whether a node answers is found out here, since a relay may reach an unreachable one. */
  public void viewChanged(ClusterView view) {
    locked(then -> {
      for (Other peer : List.copyOf(peers.values())) {
        if (peer.isInView && view.node(peer.id).isEmpty()) {
          remove(peer, then);
          removed.add(peer.id);
          if (removed.size() > REMEMBERED_REMOVALS) {
            removed.removeFirst();
          }
        }
      }
      for (ClusterView.Node node : view.nodes()) {
        if (!node.id().equals(self)) {
          removed.remove(node.id());
          Other peer = peerOf(node.id(), node.address(), then);
          peer.isInView = true;
        }
      }
      for (Other peer : peers.values()) {
        if (!view.reaches(peer.id) && peer.queue.isEmpty()) {
          enqueue(peer, PeerNote.PROBE);
        }
      }
    });
  }

  private Other peerOf(NodeId id, String at, List<Runnable> then) {
    return peers.computeIfAbsent(
        id,
        _ -> {
          greet(id, then);
          return new Other(id, at);
        });
  }

  private void greet(NodeId node, List<Runnable> then) {
    forEachService(service -> service.greet(node), then);
  }

  private void forEachService(Consumer<StatefulService> action, List<Runnable> then) {
    for (Topic topic : Topic.values()) {
      if (services.get(topic) instanceof StatefulService service) {
        then.add(() -> action.accept(service));
      }
    }
  }

  private void remove(Other peer, List<Runnable> then) {
    peers.remove(peer.id);
    network.forget(peer.address);
    forEachService(service -> service.forget(peer.id), then);
    peer.waits.forEach(wait -> wait.release(then));
  }

  /**
   * Whether a message of another node must wait before it is {@linkplain #receive received}. That
   * node gets the previous acknowledgement again meanwhile, so it does not count this one as
   * silent.
   */
  public boolean delays(NoteMessage message) {
    if (message instanceof NoteMessage.Notes batch) {
      for (PeerNote note : batch.notes()) {
        Service service = services.get(note.topic());
        if (service != null && service.delays(note)) {
          repeatAcknowledgement(batch.from());
          return true;
        }
      }
    }
    return false;
  }

  private synchronized void repeatAcknowledgement(NodeId to) {
    Other peer = peers.get(to);
    long now = network.millis();
    if (peer != null && peer.lastHandled != null && now / TICK.toMillis() != peer.repeatedInTick) {
      peer.repeatedInTick = now / TICK.toMillis();
      network.send(peer.address, peer.lastHandled);
    }
  }

  /** Takes a message of another node. Only one thread at a time may call it. */
  public void receive(NoteMessage message) {
    if (message.to() == self.incarnation()) {
      switch (message) {
        case NoteMessage.Notes batch -> handle(batch);
        case NoteMessage.Handled handled -> locked(then -> acknowledge(handled, then));
      }
    }
  }

  private void handle(NoteMessage.Notes batch) {
    List<Runnable> greetings = new ArrayList<>();
    Other peer;
    NoteMessage.Handled handled;
    synchronized (this) {
      if (removed.contains(batch.from())) {
        return;
      }
      peer = peerOf(batch.from(), batch.address(), greetings); // it may not be in the view yet
      handled = peer.lastHandled;
      if (handled != null && batch.isFirst() && batch.sequence() > handled.sequence()) {
        greet(peer.id, greetings); // it had forgotten this node
      }
    }
    greetings.forEach(Runnable::run);
    if (handled == null || batch.sequence() > handled.sequence()) {
      Bytes answer = Bytes.EMPTY;
      for (PeerNote note : batch.notes()) {
        answer = answerTo(peer.id, note);
      }
      handled = new NoteMessage.Handled(self, peer.id.incarnation(), batch.sequence(), answer);
      synchronized (this) {
        peer.lastHandled = handled;
      }
    }
    network.send(peer.address, handled);
  }

  private Bytes answerTo(NodeId from, PeerNote note) {
    Service service = services.get(note.topic());
    try {
      return service == null ? Bytes.EMPTY : service.handle(from, note);
    } catch (RuntimeException e) { // the sender would resend the note for ever
      LOG.error("a note of node {} on {} failed", from.name(), note.topic(), e);
      return Bytes.EMPTY;
    }
  }

  private void acknowledge(NoteMessage.Handled handled, List<Runnable> then) {
    Other peer = peers.get(handled.from());
    if (peer == null) {
      return;
    }
    long now = network.millis();
    if (handled.sequence() != peer.queue.sequence()) {
      peer.queue.heard(now);
      return;
    }
    peer.hasAcknowledged = true;
    peer.hasEnded = false; // a firewall can look like the end of a process
    peer.queue.acknowledge(now);
    peer.waits.removeIf(wait -> {
      if (peer.queue.holds(wait.position)) {
        return false;
      }
      wait.answers.put(peer.id, handled.answer());
      wait.release(then);
      return true;
    });
    if (peer.hasMissedNotes && !peer.queue.lags()) {
      peer.hasMissedNotes = false;
      greet(peer.id, then);
    }
    if (peer.queue.lags() && peer.queue.isEmpty()) {
      enqueue(peer, PeerNote.PROBE); // so that the next publisher waits for it again
    }
    transmit(peer, now);
  }
}
