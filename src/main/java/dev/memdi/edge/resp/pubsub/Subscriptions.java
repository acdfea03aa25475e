package dev.memdi.edge.resp.pubsub;

import dev.memdi.api.Bytes;
import dev.memdi.command.ReservedChannels;
import dev.memdi.command.Subscribed;
import dev.memdi.command.scan.Glob;
import dev.memdi.edge.resp.client.ChannelKind;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.PushQueue;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.pubsub.Channels;
import dev.memdi.pubsub.Channels.Origin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The channels that this node's clients are subscribed to. Thread-safe. */
public final class Subscriptions implements Channels.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);
  private static final Bytes MESSAGE = ChannelKind.CHANNEL.message();
  private static final Bytes PMESSAGE = ChannelKind.PATTERN.message();
  private static final Bytes SMESSAGE = ChannelKind.SHARD.message();

  private final ConcurrentMap<Bytes, Set<Client>> channels = new ConcurrentHashMap<>();
  private final ConcurrentMap<Bytes, Set<Client>> patterns = new ConcurrentSkipListMap<>();
  private final ConcurrentMap<Bytes, Set<Client>> shardChannels = new ConcurrentHashMap<>();
  private final PushQueue queue = new PushQueue();
  private volatile Optional<Channels> cluster = Optional.empty();

  /** Gets the messages of all nodes from now on, and reports its subscribers to them. */
  public void join(Channels channels) {
    cluster = Optional.of(channels);
    channels.listen(this);
  }

  /** The number of names that have a subscriber at any node. */
  public int countNames(ChannelKind kind) {
    return cluster.map(all -> all.countNames(kind.names())).orElseGet(of(kind.names())::size);
  }

  /** Throws {@code CommandException} if the client's user may not subscribe to this name. */
  public void subscribe(Client client, ChannelKind kind, Bytes name) {
    client.node().checkSubscribe(kind, name);
    if (!client.channels().add(kind, name)) {
      return;
    }
    of(kind.names())
        .compute(
            name,
            (_, clients) -> {
              Set<Client> some = clients == null ? ConcurrentHashMap.newKeySet() : clients;
              some.add(client);
              return some;
            });
    cluster.ifPresent(all -> all.subscribersChanged(kind.names(), name));
  }

  public void unsubscribeAll(Client client) {
    for (ChannelKind kind : ChannelKind.values()) {
      List.copyOf(client.channels().names(kind)).forEach(name -> unsubscribe(client, kind, name));
    }
  }

  public void unsubscribe(Client client, ChannelKind kind, Bytes name) {
    if (!client.channels().remove(kind, name)) {
      return;
    }
    of(kind.names())
        .computeIfPresent(
            name,
            (_, clients) -> {
              clients.remove(client);
              return clients.isEmpty() ? null : clients;
            });
    cluster.ifPresent(all -> all.subscribersChanged(kind.names(), name));
  }

  private ConcurrentMap<Bytes, Set<Client>> of(Subscribed kind) {
    return switch (kind) {
      case CHANNELS -> channels;
      case PATTERNS -> patterns;
      case SHARD_CHANNELS -> shardChannels;
    };
  }

  /**
   * The current subscribers of a channel. A client is listed once for each matching subscription,
   * as long as its user may receive the channel's messages.
   */
  @Override
  public Channels.Audience audience(boolean sharded, Bytes channel) {
    // only announce() sends there, since a Sentinel's clients trust what they get
    return channel.equals(ReservedChannels.SWITCH_MASTER)
        ? new Matches(List.of(), this)
        : audience(sharded, channel, _ -> true);
  }

  /** Sends an event of a Sentinel to this node's subscribers. */
  public void announce(Bytes channel, Bytes message) {
    audience(false, channel, _ -> true).tell(message, Origin.THIS_NODE);
  }

  /** The current subscribers of a channel that also pass a filter. */
  Channels.Audience audience(boolean sharded, Bytes channel, Predicate<Client> meant) {
    List<Match> all = new ArrayList<>();
    if (sharded) {
      add(ChannelKind.SHARD, channel, List.of(SMESSAGE, channel), all);
    } else {
      add(ChannelKind.CHANNEL, channel, List.of(MESSAGE, channel), all);
      for (Bytes pattern : patterns.keySet()) {
        if (Glob.of(pattern).matches(channel)) {
          add(ChannelKind.PATTERN, pattern, List.of(PMESSAGE, pattern, channel), all);
        }
      }
    }
    for (Match match : all) {
      match.clients().removeIf(client -> !mayReceive(client, channel) || !meant.test(client));
    }
    return new Matches(all, this);
  }

  /**
   * Whether a subscriber may receive a channel's messages. If its user is gone, it is disconnected:
   * it would wait for messages in vain, and this way its program authenticates again.
   */
  private static boolean mayReceive(Client client, Bytes channel) {
    if (client.node().mayNotSubscribe()) {
      client.close();
    }
    return client.node().mayReceive(channel);
  }

  private void add(ChannelKind kind, Bytes name, List<Bytes> intro, List<Match> to) {
    Set<Client> clients = of(kind.names()).get(name);
    if (clients != null) {
      to.add(new Match(new ArrayList<>(clients), kind, name, intro));
    }
  }

  /**
   * The subscribers of one name that matches a channel.
   *
   * @param intro the elements before the message, such as the channel's name
   */
  private record Match(List<Client> clients, ChannelKind kind, Bytes name, List<Bytes> intro) {
    void tell(Bytes message, PushQueue queue, Origin origin) {
      long bytes = MemoryAccount.sizeOf(message.length()) + intro.getLast().length();
      queue.add(origin, clients, bytes, pushOf(kind, name, intro, message));
    }

    /** Writes nothing for a client that has unsubscribed in the meantime. */
    private static Function<Client, Reply> pushOf(
        ChannelKind kind, Bytes name, List<Bytes> intro, Bytes message) {
      return client ->
          out -> {
            if (client.channels().names(kind).contains(name)) {
              out.push(intro.size() + 1);
              intro.forEach(out::bulk);
              out.bulk(message);
            }
          };
    }
  }

  private record Matches(List<Match> all, Subscriptions of) implements Channels.Audience {
    @Override
    public long size() {
      long size = 0;
      for (Match match : all) {
        size += match.clients().size();
      }
      return size;
    }

    @Override
    public void tell(Bytes message, Origin origin) {
      all.forEach(match -> match.tell(message, of.queue, origin));
    }
  }

  /** As in Redis, a subscriber learns of lost messages by the end of its connection. */
  @Override
  public void missed(Bytes prefix) {
    Set<Client> affected = new HashSet<>();
    for (Subscribed kind : Subscribed.values()) {
      of(kind)
          .forEach((name, clients) -> {
            if (name.startsWith(prefix)
                || (kind == Subscribed.PATTERNS && prefix.startsWith(Glob.of(name).prefix()))) {
              affected.addAll(clients);
            }
          });
    }
    if (!affected.isEmpty()) {
      LOG.warn("disconnected {} subscribers, since this node has missed messages", affected.size());
      affected.forEach(Client::close);
    }
  }

  @Override
  public boolean isCongested(Origin origin, int times) {
    return queue.isCongested(origin, times);
  }

  @Override
  public long subscribers(Subscribed kind, Bytes name) {
    return of(kind).getOrDefault(name, Set.of()).size();
  }
}
