package dev.memdi.edge.resp.client;

import dev.memdi.access.Need;
import dev.memdi.access.Origin;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.cluster.peer.SharedQuestions;
import dev.memdi.edge.resp.protocol.ErrorCounts;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The open client connections of this node, and their statistics. Thread-safe. */
public final class Clients {
  private static final long LOG_INTERVAL_MILLIS = 60_000;

  private final ConcurrentNavigableMap<Long, Client> open = new ConcurrentSkipListMap<>();
  private final ClientIds ids = new ClientIds();
  private final AtomicLong received = new AtomicLong();
  private final LongAdder commands = new LongAdder();
  private final LongAdder requests = new LongAdder(); // since the start
  private final ErrorCounts errors = new ErrorCounts();
  private final LongAdder cutOff = new LongAdder();
  private final AtomicLong errorLoggedAt = new AtomicLong(); // time of the last log line about one
  private final PublishPause publishPause = new PublishPause();
  private final PendingWrites pendingWrites = new PendingWrites();
  private final BlockedKeys blockedKeys = new BlockedKeys();
  private volatile long limit;
  private volatile long receivedBefore; // at the last reset of the statistics
  private final Peers peers;
  private final SharedQuestions questions;
  private final Redirects redirects;

  public Clients(Peers peers) {
    this.peers = peers;
    this.questions = new SharedQuestions(peers);
    this.redirects = new Redirects(this, peers);
    peers.serve(PeerNote.Topic.TRACKING, redirects);
  }

  /** The nodes that have the other clients. */
  public Peers peers() {
    return peers;
  }

  /** The number of these nodes, with this one. */
  public int nodes() {
    return 1 + peers.nodes().size();
  }

  public SharedQuestions questions() {
    return questions;
  }

  public PublishPause publishPause() {
    return publishPause;
  }

  public PendingWrites pendingWrites() {
    return pendingWrites;
  }

  public BlockedKeys blockedKeys() {
    return blockedKeys;
  }

  public Redirects redirects() {
    return redirects;
  }

  /** Holds back a client's next reply until the other nodes have handled all that was sent. */
  public void awaitPeers(Client client) {
    if (!peers.nodes().isEmpty()) {
      client.holdOutput();
    }
  }

  public long limit() {
    return limit;
  }

  /** Sets the limit for new connections; open ones stay. */
  public void setLimit(long chosen) {
    limit = chosen;
  }

  public void resetStats() {
    receivedBefore = received.get();
    commands.reset();
    cutOff.reset();
    errors.reset();
  }

  public ErrorCounts errors() {
    return errors;
  }

  public long nextId(long epochMillis) {
    received.incrementAndGet();
    return ids.next(peers.self(), peers.nodes(), epochMillis);
  }

  public void add(Client client) {
    open.put(client.id(), client);
  }

  public void remove(Client client) {
    open.remove(client.id());
  }

  /**
   * Disconnects the oldest client that has not authenticated. Otherwise unauthenticated clients
   * could keep all others out.
   *
   * @return false if all have authenticated, or need not
   */
  public boolean evictUnauthenticated() {
    Optional<Client> anonymous =
        open.values().stream().filter(client -> !client.node().meets(Need.USER)).findFirst();
    anonymous.ifPresent(client -> {
      remove(client); // at once, so that the next one does not end the same connection
      client.close();
    });
    return anonymous.isPresent();
  }

  public Optional<Client> withId(long id) {
    return Optional.ofNullable(open.get(id));
  }

  public boolean isOpen(Client client) {
    return open.containsKey(client.id());
  }

  /** The open connections, oldest first. */
  public Collection<Client> open() {
    return open.values();
  }

  /** HTTP counts its own requests. */
  public void count(int done, Origin origin) {
    commands.add(done);
    requests.add(origin.protocol().equals("http") ? 0 : done);
  }

  /** Counts the further requests in one {@code MEMDI DO}. */
  public void countExtraRequests(int more) {
    requests.add(more);
  }

  /** All requests since the node has started, whatever command they came with. */
  public long requests() {
    return requests.sum();
  }

  public void countCutOff() {
    cutOff.increment();
  }

  /**
   * Whether to log a protocol error. At most one a minute is logged, since a web page can make its
   * reader's browser cause any number of them.
   */
  public boolean shouldLogError(long nowMillis) {
    long last = errorLoggedAt.get();
    return Math.abs(nowMillis - last) >= LOG_INTERVAL_MILLIS
        && errorLoggedAt.compareAndSet(last, nowMillis);
  }

  public long received() {
    return received.get() - receivedBefore;
  }

  public long commands() {
    return commands.sum();
  }

  public long cutOff() {
    return cutOff.sum();
  }
}
