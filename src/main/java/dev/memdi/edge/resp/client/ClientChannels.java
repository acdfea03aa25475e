package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The channels and patterns that one client is subscribed to. Only the connection's thread changes
 * them; any thread may count them.
 */
public final class ClientChannels {
  /** The memory of a subscription at its own node, beside the name. */
  private static final int OWN_BYTES = 300;

  /** Every node has the name, and counts its subscribers. */
  private static final int BYTES_AT_EACH_NODE = 100;

  private final Set<Bytes> channels = namesInOrder();
  private final Set<Bytes> patterns = namesInOrder();
  private final Set<Bytes> shardChannels = namesInOrder();
  private volatile int total; // counted, since each command checks it

  private long nameBytes;
  private boolean closed;

  ClientChannels() {}

  /** Takes no more names: a transaction may still subscribe after its connection has closed. */
  public void close() {
    closed = true;
  }

  private static Set<Bytes> namesInOrder() {
    return Collections.synchronizedSet(new LinkedHashSet<>());
  }

  /** Returns whether the name is new. */
  public boolean add(ChannelKind kind, Bytes name) {
    boolean isNew = !closed && names(kind).add(name);
    nameBytes += isNew ? name.length() : 0;
    recount();
    return isNew;
  }

  /** Returns whether the name was there. */
  public boolean remove(ChannelKind kind, Bytes name) {
    boolean wasThere = names(kind).remove(name);
    nameBytes -= wasThere ? name.length() : 0;
    recount();
    return wasThere;
  }

  private void recount() {
    total = channels.size() + patterns.size() + shardChannels.size();
  }

  /** The memory that these subscriptions would take in a cluster of that many nodes. */
  public static long bytesOf(List<Bytes> names, int nodes) {
    return bytes(names.size(), names.stream().mapToLong(Bytes::length).sum(), nodes);
  }

  long bytes(int nodes) {
    return bytes(total, nameBytes, nodes);
  }

  /** Charging a node for the copies at the others bounds what it holds for their clients. */
  private static long bytes(long count, long nameBytes, int nodes) {
    return count * OWN_BYTES + nodes * (count * BYTES_AT_EACH_NODE + nameBytes);
  }

  boolean isEmpty() {
    return total == 0;
  }

  /** The names of one kind, in the order of subscription. */
  public Set<Bytes> names(ChannelKind kind) {
    return switch (kind) {
      case CHANNEL -> channels;
      case PATTERN -> patterns;
      case SHARD -> shardChannels;
    };
  }

  /** The number that Redis reports in a reply: it counts channels and patterns together. */
  public int countFor(ChannelKind kind) {
    return kind == ChannelKind.SHARD ? shardChannels.size() : channels.size() + patterns.size();
  }
}
