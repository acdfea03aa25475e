package dev.memdi.store;

import dev.memdi.api.ClientSession;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.resharding.SessionMarks;
import dev.memdi.store.transaction.BatchAnswer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes retried operations harmless (thesis §6.3): keeps the outcomes that an edge may still ask
 * for. An edge is one incarnation of a node or a {@linkplain ClientSession session of a client}.
 * Part of the replicated state.
 */
final class Sessions {
  /** The outcomes of one edge from {@code floor} on. */
  static final class Session {
    private final OutcomeWindow kept = new OutcomeWindow();
    private final long openedAt; // shard time of the first command, or of the installed snapshot
    private long floor;
    private long concealedTo = Long.MIN_VALUE;
    private long usedAt; // shard time of the last command, or of the installed snapshot

    private Session(long floor, long stampMillis) {
      this.floor = floor;
      this.openedAt = stampMillis;
      this.usedAt = stampMillis;
    }

    long floor() {
      return floor;
    }

    OutcomeWindow kept() {
      return kept;
    }

    /** The highest settled sequence number. */
    private long mark() {
      return kept.size() == 0 ? floor - 1 : kept.sequenceAt(kept.size() - 1);
    }

    private void raiseFloor(long stated, StoreRules rules) {
      if (stated > floor) {
        floor = stated;
        kept.trim(rules.trimBelow(stated));
      }
    }
  }

  private static final long MAX_CLIENT_BYTES = 32 << 20;
  private static final long MAX_RESULT_IN_SNAPSHOT = 64 << 20;
  private static final long LARGE_RESULT = 1 << 20;
  private static final long MODERATE_RESULT = 4 << 10;

  /** How often the leader looks for idle sessions, while any client has a session. */
  static final long IDLE_CHECK_MILLIS = 60_000;

  private static final long IDLE_MILLIS = 2 * ClientSession.USED_FOR.toMillis();
  private static final long OLD_MILLIS = 2 * IDLE_MILLIS;

  private static final Outcome.Unknown DROPPED =
      new Outcome.Unknown("it was done, but its result was not kept for so long");
  private static final Outcome CLOSED =
      new Outcome.Unknown("its session has ended, and it may have been done before");
  private static final Outcome BELOW_FLOOR =
      new Outcome.Unknown("the edge does not wait for this any more");

  private final StoreRules rules;
  private final NavigableMap<Long, Session> open = new TreeMap<>();
  private final NavigableSet<Long> closed = new TreeSet<>();
  private long maxClientBytes = MAX_CLIENT_BYTES;
  private long maxNodeBytes = Long.MAX_VALUE;
  private long maxResultInSnapshot = MAX_RESULT_IN_SNAPSHOT;
  private long clientBytes;
  private long latestOfClient; // the size of a large result, which may exceed the limit
  private long nodeBytes;
  private long droppable; // added to nodeBytes since the last drop, so that scans stay rare
  private long lastIncarnation;
  private @Nullable Session last; // of the last command: a burst has a single session

  Sessions(StoreRules rules) {
    this.rules = rules;
  }

  /**
   * Fits the results that are kept to the memory for a command. Clients choose their own floors, so
   * nothing else bounds theirs. Replicas may differ in what they drop, since no key depends on it.
   */
  void fitTo(long commandMemory) {
    maxClientBytes = Math.clamp(commandMemory / 16, 4 << 20, MAX_CLIENT_BYTES);
    maxNodeBytes = Math.max(commandMemory / 8, 8 << 20);
    maxResultInSnapshot = Math.clamp(commandMemory / 32, 2 << 20, MAX_RESULT_IN_SNAPSHOT);
  }

  /** The approximate size of all outcomes. */
  long bytes() {
    return clientBytes + nodeBytes;
  }

  private void count(long incarnation, long more) {
    if (ClientSession.is(incarnation)) {
      clientBytes += more;
    } else {
      nodeBytes += more;
    }
  }

  /**
   * A large result is left out, since a snapshot would keep it alive and encode it in one piece.
   */
  Outcome forSnapshot(Session session, int index) {
    boolean isLarge = session.kept.sizeAt(index) > maxResultInSnapshot;
    boolean isConcealed = session.kept.sequenceAt(index) <= session.concealedTo;
    return isLarge || isConcealed ? DROPPED : session.kept.outcomeAt(index);
  }

  /** Leaves the outcomes so far out of snapshots, since they may have deleted values. */
  void concealOutcomes() {
    open.values().forEach(session -> session.concealedTo = session.mark());
  }

  /**
   * The outcome of a command: the stored one if it was applied before, else the result of {@code
   * apply}.
   */
  Outcome once(
      long incarnation, long floor, long sequence, long stampMillis, Supplier<Outcome> apply) {
    Session session = session(incarnation, stampMillis);
    if (session == null) {
      return CLOSED;
    }
    session.usedAt = stampMillis;
    long before = session.kept.bytes();
    session.raiseFloor(floor, rules);
    count(incarnation, session.kept.bytes() - before);
    if (sequence < session.floor && rules.ignoresBelowFloor()) {
      return BELOW_FLOOR;
    }
    Outcome kept = session.kept.get(sequence);
    if (kept != null && rules.answersRetriesFromStored(kept)) {
      return kept;
    }
    Outcome outcome = apply.get();
    if (ClientSession.is(incarnation)
        && (Allowance.excess(outcome) != null || Freeze.isPaused(outcome))) {
      return outcome; // the edge has no other number with which it could retry the write
    }
    if (rules.keepsRefusals() || !(outcome instanceof Outcome.Refused)) {
      keep(incarnation, session, sequence, outcome);
    }
    return outcome;
  }

  /** Keeps an outcome for a session, which {@link #once} or a snapshot has. */
  void keep(long incarnation, Session session, long sequence, Outcome outcome) {
    long before = session.kept.bytes();
    session.kept.put(sequence, outcome);
    long size = session.kept.bytes() - before;
    count(incarnation, size);
    boolean isClient = ClientSession.is(incarnation);
    boolean isLarge = size >= LARGE_RESULT;
    latestOfClient = isClient && isLarge ? size : latestOfClient;
    if (isClient && clientBytes > Math.min(maxClientBytes + latestOfClient, MAX_CLIENT_BYTES)) {
      dropResults();
    } else if (!isClient && size >= MODERATE_RESULT) {
      droppable += size;
      if (nodeBytes > maxNodeBytes && (isLarge || droppable > maxNodeBytes / 2)) {
        dropResultsOfNodes();
      }
    }
    if (isLarge && (!isClient || size < MAX_CLIENT_BYTES / 2)) { // the latest one stays
      before = session.kept.bytes();
      session.kept.put(sequence, outcome);
      count(incarnation, session.kept.bytes() - before);
    }
  }

  /** Replaces an outcome that is still kept. */
  void amend(BatchAnswer answer) {
    Session session = open.get(answer.incarnation());
    if (session != null && session.kept.get(answer.sequence()) != null) {
      keep(answer.incarnation(), session, answer.sequence(), answer.outcome());
    }
  }

  /**
   * Begins with large results, and with the clients that have written nothing for longest: most
   * have their answers.
   */
  private void dropResults() {
    List<Session> clients = new ArrayList<>(ofClients().values());
    clients.sort(Comparator.comparingLong(session -> session.usedAt));
    for (long minBytes : new long[] {LARGE_RESULT, 0}) {
      for (Session session : clients) {
        if (clientBytes <= maxClientBytes / 2) {
          return;
        }
        clientBytes -= session.kept.bytes();
        session.kept.replaceFrom(minBytes, DROPPED);
        clientBytes += session.kept.bytes();
      }
    }
  }

  /**
   * A node reserves memory only until it has an answer. A replica keeps that for as long as any
   * earlier write of the node waits, such as a script in a queue.
   */
  private void dropResultsOfNodes() {
    droppable = 0;
    for (long minBytes : new long[] {LARGE_RESULT, MODERATE_RESULT}) {
      nodeBytes = 0;
      for (Session node : open.tailMap(0L).values()) {
        node.kept.replaceFrom(minBytes, DROPPED);
        nodeBytes += node.kept.bytes();
      }
      if (nodeBytes <= maxNodeBytes / 2) {
        return;
      }
    }
  }

  /** Whether a command was applied, or can't be applied any more. */
  boolean isSettled(long incarnation, long sequence) {
    Session session = open.get(incarnation);
    return isClosed(incarnation)
        || (session != null && (sequence < session.floor || session.kept.get(sequence) != null));
  }

  /** The outcome of a {@linkplain #isSettled settled} command, or null. It changes no session. */
  @Nullable Outcome settledOutcome(long incarnation, long sequence) {
    Session session = open.get(incarnation);
    if (session == null) {
      return isClosed(incarnation) ? CLOSED : null;
    }
    return sequence < session.floor ? BELOW_FLOOR : session.kept.get(sequence);
  }

  SessionMarks marks() {
    SortedMap<Long, Long> marks = new TreeMap<>();
    ofClients().forEach((id, session) -> marks.put(id, session.mark()));
    return new SessionMarks(marks, new TreeSet<>(closed.headSet(0L)));
  }

  /** Closes the session for good and, if it is a client's, all earlier ones of its series. */
  void forget(long incarnation) {
    last = null;
    if (ClientSession.is(incarnation)) {
      long first = ClientSession.firstOf(incarnation);
      NavigableMap<Long, Session> over = open.subMap(first, true, incarnation, true);
      over.values().forEach(session -> clientBytes -= session.kept.bytes());
      over.clear();
      closed.subSet(first, incarnation).clear();
    } else {
      Session ended = open.remove(incarnation);
      nodeBytes -= ended == null ? 0 : ended.kept.bytes();
    }
    if (rules.closesForgotten() && !isClosed(incarnation)) {
      closed.add(incarnation);
    }
  }

  private boolean isClosed(long incarnation) {
    if (!ClientSession.is(incarnation)) {
      return closed.contains(incarnation);
    }
    Long next = closed.ceiling(incarnation);
    return next != null && ClientSession.firstOf(next) == ClientSession.firstOf(incarnation);
  }

  /**
   * The sessions of clients that the leader should close: the last one of each series.
   *
   * <p>A client begins writes in a session for at most {@link ClientSession#USED_FOR}. So a session
   * that was idle for much longer is over. All earlier sessions of its series are over too, even
   * those that this shard has not seen. A client that keeps using an old session also loses it. A
   * write that arrives after that is not applied, and its outcome is unknown.
   */
  List<Long> idle(long shardTime) {
    List<Long> idle = new ArrayList<>();
    long blocked = 0; // the series in which a session is in use
    for (Map.Entry<Long, Session> client : ofClients().entrySet()) {
      long session = client.getKey();
      long series = ClientSession.firstOf(session);
      if (series == blocked) {
        continue;
      }
      if (!isOver(client.getValue(), shardTime)) {
        blocked = series;
      } else if (!idle.isEmpty() && ClientSession.firstOf(idle.getLast()) == series) {
        idle.set(idle.size() - 1, session);
      } else {
        idle.add(session);
      }
    }
    return idle;
  }

  private static boolean isOver(Session session, long shardTime) {
    return shardTime - session.usedAt >= IDLE_MILLIS || shardTime - session.openedAt >= OLD_MILLIS;
  }

  Map<Long, Session> open() {
    return open;
  }

  /** The open sessions of clients, in order. */
  SortedMap<Long, Session> ofClients() {
    return open.headMap(0L);
  }

  NavigableSet<Long> closed() {
    return closed;
  }

  /**
   * Clears everything; {@link #restore}, {@link #keep} and {@link #forget} then add what a snapshot
   * holds.
   */
  void clear() {
    open.clear();
    closed.clear();
    clientBytes = 0;
    nodeBytes = 0;
    last = null;
  }

  Session restore(long incarnation, long floor, long stampMillis) {
    Session session = new Session(floor, stampMillis);
    open.put(incarnation, session);
    return session;
  }

  private @Nullable Session session(long incarnation, long stampMillis) {
    if (last != null && lastIncarnation == incarnation) {
      return last;
    }
    if (isClosed(incarnation) && rules.closedStaysClosed()) {
      return null;
    }
    Session session = open.computeIfAbsent(incarnation, _ -> new Session(0, stampMillis));
    lastIncarnation = incarnation;
    last = session;
    return session;
  }
}
