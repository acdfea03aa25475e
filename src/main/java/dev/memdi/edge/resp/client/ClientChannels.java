package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The channels and patterns that one client is subscribed to. Only the connection's thread changes
 * them; any thread may count them.
 */
public final class ClientChannels {
  private final Set<Bytes> channels = namesInOrder();
  private final Set<Bytes> patterns = namesInOrder();
  private final Set<Bytes> shardChannels = namesInOrder();
  private volatile int total; // counted, since each command checks it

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
    recount();
    return isNew;
  }

  /** Returns whether the name was there. */
  public boolean remove(ChannelKind kind, Bytes name) {
    boolean wasThere = names(kind).remove(name);
    recount();
    return wasThere;
  }

  private void recount() {
    total = channels.size() + patterns.size() + shardChannels.size();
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
