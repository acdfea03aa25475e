package dev.memdi.pubsub;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.Subscribed;
import dev.memdi.command.scan.Glob;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes messages to the current subscribers at all nodes. Messages are not stored, and each
 * node receives one at most once. Those of one node arrive in the order in which they were
 * published. For an order between nodes, a publisher waits for {@link Peers#whenHandled} before it
 * replies. Thread-safe, never blocks.
 *
 * <p>Each node sends the others its number of subscribers for each name. So a publisher counts
 * without asking, and sends only to the nodes that have a subscriber.
 */
public final class Channels implements Peers.StatefulService {
  /** The queues hold too few messages of this size to matter. */
  public static final int SMALL = PeerNote.MAX_UNPACED;

  /** The messages of each origin are limited separately, so that a flood starves no other one. */
  public enum Origin {
    THIS_NODE,
    OTHER_NODE,
    /** Keyspace notifications. */
    CHANGE
  }

  /** Knows the subscribers at this node. Thread-safe. */
  public interface Listener {
    /** The current receivers of a message on that channel. */
    Audience audience(boolean sharded, Bytes channel);

    long subscribers(Subscribed kind, Bytes name);

    /** Messages on the channels with this prefix may have been lost. */
    void missed(Bytes prefix);

    /** Whether that many times the limit of messages waits for the subscribers' threads. */
    boolean isCongested(Origin origin, int times);
  }

  /** The receivers of one message. */
  public interface Audience {
    long size();

    void tell(Bytes message, Origin origin);
  }

  // The kinds of notes. Those of a count are the positions in KINDS.
  private static final List<Subscribed> KINDS =
      List.of(Subscribed.CHANNELS, Subscribed.SHARD_CHANNELS, Subscribed.PATTERNS);
  private static final int MESSAGE = 3;
  private static final int SHARD_MESSAGE = 4;
  private static final int STATE_BEGINS = 5; // number 1: channels with its prefix lost messages
  private static final int STATE_ENDS = 6;

  /** The subscribers of one node. */
  private static final class Counts {
    final Map<Bytes, Long> channels = new ConcurrentHashMap<>();
    final Map<Bytes, Long> shardChannels = new ConcurrentHashMap<>();
    final Map<Bytes, Long> patterns = new ConcurrentHashMap<>();
    volatile boolean isComplete;

    Map<Bytes, Long> of(Subscribed kind) {
      return switch (kind) {
        case CHANNELS -> channels;
        case SHARD_CHANNELS -> shardChannels;
        case PATTERNS -> patterns;
      };
    }

    long receivers(boolean sharded, Bytes channel) {
      if (sharded) {
        return shardChannels.getOrDefault(channel, 0L);
      }
      long sum = channels.getOrDefault(channel, 0L);
      for (Map.Entry<Bytes, Long> pattern : patterns.entrySet()) {
        sum += Glob.of(pattern.getKey()).matches(channel) ? pattern.getValue() : 0;
      }
      return sum;
    }
  }

  /**
   * Keeps the number of distinct names of some nodes. It counts all names only when it is asked
   * about other nodes than before. Its lock guards each change of their names.
   */
  private static final class DistinctNames {
    private List<Counts> nodes = List.of();
    private final Map<Subscribed, Integer> totals = new EnumMap<>(Subscribed.class);

    synchronized void set(Counts node, Subscribed kind, Bytes name, long subscribers) {
      int before = presence(kind, name);
      node.of(kind).compute(name, (_, _) -> subscribers == 0 ? null : subscribers);
      totals.computeIfPresent(kind, (_, total) -> total + presence(kind, name) - before);
    }

    private int presence(Subscribed kind, Bytes name) {
      return nodes.stream().anyMatch(node -> node.of(kind).containsKey(name)) ? 1 : 0;
    }

    synchronized int count(List<Counts> counted, Subscribed kind) {
      if (!counted.equals(nodes)) {
        clear();
        nodes = counted;
      }
      return totals.computeIfAbsent(kind, _ -> names(nodes, kind).size());
    }

    /** Releases the nodes, so that the names of a former one take no memory. */
    synchronized void clear() {
      nodes = List.of();
      totals.clear();
    }
  }

  private final Peers peers;
  private final boolean countsOthers;
  private final Counts here = new Counts();
  private final DistinctNames distinct = new DistinctNames();
  private final Map<NodeId, Counts> others = new ConcurrentSkipListMap<>();
  private final Map<NodeId, Bytes> lost = new ConcurrentHashMap<>(); // the channels' common prefix
  private final Object delivery = new Object(); // gives the subscribers of this node one order
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /** Clients of Redis Cluster add up the counts of all nodes: {@code countsOthers} is off then. */
  public Channels(Peers peers, boolean countsOthers) {
    this.peers = peers;
    this.countsOthers = countsOthers;
  }

  /** The other nodes. */
  public Peers peers() {
    return peers;
  }

  /** Whether the publishers of larger messages must pause, since too many wait to be sent. */
  public boolean isCongested() {
    return peers.isCongested(1);
  }

  /** Scripts pause only at twice that backlog, so that other publishers can't starve them. */
  public boolean isCongestedForScripts() {
    return peers.isCongested(2) || isCongestedHere(Origin.THIS_NODE, 2);
  }

  @Override
  public boolean delays(PeerNote note) {
    return (note.kind() == MESSAGE || note.kind() == SHARD_MESSAGE)
        && isCongestedHere(Origin.OTHER_NODE, 1);
  }

  private boolean isCongestedHere(Origin origin, int times) {
    return listeners.stream().anyMatch(listener -> listener.isCongested(origin, times));
  }

  /**
   * Publishes to the subscribers of shard channels if {@code sharded}, else to those of other
   * channels. Returns the number of receivers at the moment of the call.
   */
  public long publish(boolean sharded, Bytes channel, Bytes message) {
    long count = deliver(sharded, channel, message, Origin.THIS_NODE);
    for (Map.Entry<NodeId, Counts> node : others.entrySet()) {
      long there = node.getValue().receivers(sharded, channel);
      if (there > 0 || !node.getValue().isComplete) {
        int kind = sharded ? SHARD_MESSAGE : MESSAGE;
        PeerNote note = new PeerNote(PeerNote.Topic.CHANNELS, kind, 0, channel, message);
        // One step, so that the greeting which a full queue causes reports this loss.
        lost.compute(node.getKey(), (to, old) -> peers.send(to, note) ? old : common(channel, old));
        count += counts(node.getKey()) ? there : 0;
      }
    }
    return count;
  }

  private static Bytes common(Bytes channel, @Nullable Bytes prefix) {
    int length = prefix == null ? -1 : Arrays.mismatch(channel.array(), prefix.array());
    return length < 0 ? channel : Bytes.copyOf(channel.array(), 0, length);
  }

  /** Passes a message to the subscribers at this node, and returns their number. */
  private long deliver(boolean sharded, Bytes channel, Bytes message, Origin origin) {
    long count = 0;
    for (Listener listener : listeners) {
      Audience audience = listener.audience(sharded, channel);
      if (audience.size() > 0) {
        count += audience.size();
        synchronized (delivery) {
          audience.tell(message, origin);
        }
      }
    }
    return count;
  }

  private long subscribersHere(Subscribed kind, Bytes name) {
    return listeners.stream().mapToLong(listener -> listener.subscribers(kind, name)).sum();
  }

  private boolean counts(NodeId node) {
    return countsOthers && peers.answers(node);
  }

  private Stream<Counts> counted() {
    return others.entrySet().stream()
        .filter(node -> counts(node.getKey()))
        .map(Map.Entry::getValue);
  }

  /** The number of receivers that {@link #publish} would return now. */
  public long receivers(boolean sharded, Bytes channel) {
    return listeners.stream()
            .mapToLong(listener -> listener.audience(sharded, channel).size())
            .sum()
        + counted().mapToLong(node -> node.receivers(sharded, channel)).sum();
  }

  /** The number of clients that are subscribed to exactly this name. */
  public long subscribers(Subscribed kind, Bytes name) {
    return subscribersHere(kind, name)
        + counted().mapToLong(node -> node.of(kind).getOrDefault(name, 0L)).sum();
  }

  /** The names that have a subscriber, in any order. */
  public List<Bytes> names(Subscribed kind) {
    return names(countedAndHere(), kind);
  }

  private static List<Bytes> names(List<Counts> nodes, Subscribed kind) {
    return nodes.stream().flatMap(node -> node.of(kind).keySet().stream()).distinct().toList();
  }

  /** The number of these names. It is kept current, since monitoring polls it. */
  public int countNames(Subscribed kind) {
    return distinct.count(countedAndHere(), kind);
  }

  private List<Counts> countedAndHere() {
    return Stream.concat(Stream.of(here), counted()).toList();
  }

  /** Adds subscribers of this node. Only its Redis servers have any. */
  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /**
   * A listener has another number of subscribers for a name. It is counted under the lock, so that
   * the last note on a name has its latest count.
   */
  public synchronized void subscribersChanged(Subscribed kind, Bytes name) {
    PeerNote note = count(kind, name);
    distinct.set(here, kind, name, note.number());
    peers.sendToAll(note);
  }

  private PeerNote count(Subscribed kind, Bytes name) {
    return new PeerNote(
        PeerNote.Topic.CHANNELS, KINDS.indexOf(kind), subscribersHere(kind, name), name);
  }

  @Override
  public synchronized void greet(NodeId node) {
    others.computeIfAbsent(node, _ -> new Counts());
    Bytes prefix = lost.remove(node);
    Bytes named = prefix == null ? Bytes.EMPTY : prefix;
    peers.sendState(
        node, new PeerNote(PeerNote.Topic.CHANNELS, STATE_BEGINS, prefix == null ? 0 : 1, named));
    for (Subscribed kind : KINDS) {
      here.of(kind).keySet().forEach(name -> peers.sendState(node, count(kind, name)));
    }
    peers.sendState(node, new PeerNote(PeerNote.Topic.CHANNELS, STATE_ENDS, 0, Bytes.EMPTY));
  }

  @Override
  public void forget(NodeId node) {
    others.remove(node);
    lost.remove(node);
    distinct.clear();
  }

  @Override
  public Bytes handle(NodeId from, PeerNote note) {
    switch (note.kind()) {
      case MESSAGE, SHARD_MESSAGE -> {
        var _ = deliver(note.kind() == SHARD_MESSAGE, note.name(), note.body(), Origin.OTHER_NODE);
      }
      case STATE_BEGINS -> {
        others.put(from, new Counts());
        distinct.clear();
        if (note.number() > 0) {
          listeners.forEach(listener -> listener.missed(note.name()));
        }
      }
      case STATE_ENDS -> countsOf(from).isComplete = true;
      default -> distinct.set(countsOf(from), KINDS.get(note.kind()), note.name(), note.number());
    }
    return Bytes.EMPTY;
  }

  /** The node may have been removed while its notes are handled. */
  private Counts countsOf(NodeId node) {
    return Objects.requireNonNullElseGet(others.get(node), Counts::new);
  }
}
