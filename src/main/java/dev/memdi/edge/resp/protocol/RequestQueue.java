package dev.memdi.edge.resp.protocol;

import dev.memdi.command.CommandException;
import dev.memdi.config.Limits;
import dev.memdi.config.Settings;
import dev.memdi.routing.guard.PlainSets;
import dev.memdi.routing.memory.HeapGuard;
import dev.memdi.routing.memory.InputBudget;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The input of a client that is not executed yet: parsed requests, then unparsed bytes. Only the
 * connection's thread may use it, except for the methods that return sizes.
 */
public final class RequestQueue {
  /** The unparsed input of all connections may take a quarter of the data memory. */
  private static final int PART_OF_MEMORY = 4;

  /** The requests of a handshake, up to the one that authenticates. */
  private static final int OPENING_REQUESTS = 8;

  private static final String TOO_MUCH =
      "ERR the requests of all clients take too much memory: try again later";

  /** Learns of requests when they arrive. A client's first request has the number 1. */
  public interface Listener {
    default void arrived(long number, WireRequest request) {}

    /** These sets arrive again, one by one, if they are parsed after all. */
    default void arrived(long lastNumber, PlainSets sets) {}

    /** The memory that it keeps for requests, which counts as input. */
    default long bytes() {
      return 0;
    }
  }

  private final RequestParser parser;
  private final long maxWaiting;
  private final long maxUnparsed;
  private final AtomicLong unparsedOfAll;
  private final long maxUnparsedOfAll;
  private final InputBudget.Part budget;

  /** A request that waits for its shard keeps its arguments, so it counts until it is answered. */
  private final InputBudget.Part budgetOfTaken;

  private final InputBudget.Part budgetOfAnonymous;
  private final HeapGuard guard;

  private long taken; // the size of the requests that are being executed
  private Deque<WireRequest> queue = new ArrayDeque<>();
  private final InputBuffer unread = new InputBuffer();

  // sizes in bytes; written by the connection's thread, read by any
  private final AtomicLong waiting = new AtomicLong(); // parsed requests
  private final AtomicLong begun = new AtomicLong(); // arguments of an incomplete request
  private final AtomicLong unparsed = new AtomicLong();
  private final AtomicLong ofListener = new AtomicLong();

  private final BooleanSupplier isUnauthenticated;
  private final long maxDeferred;
  private boolean deferred; // the input begins with a plain SET, and may need no parsing
  private boolean pausing; // parsing waits for a request that may sign the client in
  private boolean behind; // the unparsed bytes may contain complete requests
  private @Nullable String protocolError;
  private boolean closed;
  private boolean oneByOne; // the client had not authenticated at the last parsing
  private long anonymousRequests;
  private Listener listener = new Listener() {};
  private long removed;
  private int announcedSets; // of the deferred input
  private int announcedBytes;
  private @Nullable PlainSets scanned; // all announced sets, if one scan has found them

  /**
   * @param unparsedOfAll the unparsed bytes of all connections of the node
   * @param isUnauthenticated whether the client still has to authenticate. It then gets little
   *     memory: its requests are short, and each is executed before the next is parsed.
   */
  public RequestQueue(
      Settings settings,
      Supplier<Limits> inForce,
      AtomicLong unparsedOfAll,
      InputBudget budget,
      InputBudget ofAnonymous,
      HeapGuard guard,
      BooleanSupplier isUnauthenticated) {
    this.budgetOfAnonymous = ofAnonymous.part();
    this.guard = guard;
    this.isUnauthenticated = isUnauthenticated;
    this.budget = budget.part();
    this.budgetOfTaken = budget.part();
    this.unparsedOfAll = unparsedOfAll;
    this.maxUnparsedOfAll = settings.limits().memory() / PART_OF_MEMORY;
    this.parser =
        new RequestParser(
            () -> Math.max(inForce.get().value(), inForce.get().key()),
            settings.limits().message(),
            isUnauthenticated);
    this.maxWaiting = settings.node().resp().inFlightBytes();
    this.maxUnparsed = settings.limits().sessionPendingBytes();
    this.maxDeferred = Math.min(maxWaiting, maxUnparsed / 4);
  }

  public void listen(Listener arrivals) {
    listener = arrivals;
  }

  /** The number of the last request that was removed. */
  public long removed() {
    return removed;
  }

  /** Adds input; ignores it after a protocol error or after {@link #close}. */
  public void append(ByteBuf more) {
    if (protocolError != null || closed) {
      return;
    }
    unread.append(more);
    if (behind) {
      countUnparsed();
    } else {
      deferOrParse();
    }
    if (budget.isTooMuch() && !behind && parser.isInArray()) {
      parser.skip(TOO_MUCH); // to close would reset a client that still sends
      parse();
    }
    if (!behind && parser.isInArray() && guard.refuses(parser.announced())) {
      parser.skip(CommandException.line(HeapGuard.FULL));
      parse();
    }
    if (budget.isTooMuch() || budgetOfAnonymous.isTooMuch()) {
      dropForLackOfMemory();
    }
  }

  private void dropForLackOfMemory() {
    protocolError = TOO_MUCH;
    unread.clear();
    behind = false;
    deferred = false;
    countUnparsed();
  }

  private void deferOrParse() {
    deferred =
        (SetScanner.beginsSet(unread.array, unread.from, unread.to)
                || (deferred && SetScanner.endsWithinName(unread)))
            && queue.isEmpty()
            && parser.isBetweenRequests()
            && unread.length() <= maxDeferred
            && !pausing
            && !guard.isNearlyFull()
            && !isUnauthenticated.getAsBoolean()
            && announceSets();
    if (deferred) {
      oneByOne = false;
      countUnparsed();
    } else {
      parse();
    }
  }

  /** Returns false if the new input has requests that need the parser. */
  private boolean announceSets() {
    PlainSets sets = SetScanner.scan(unread, announcedBytes, Integer.MAX_VALUE, 1);
    scanned = announcedSets == 0 ? sets : null;
    if (sets != null && sets.count() > 0) {
      announcedSets += sets.count();
      announcedBytes = endOf(sets) - unread.from;
      listener.arrived(removed + announcedSets, sets);
    }
    return sets != null && unread.length() - announcedBytes < SetScanner.TOO_LONG;
  }

  private static int endOf(PlainSets sets) {
    return sets.end(sets.count() - 1) + 2;
  }

  /** The next requests if they are all plain {@code SET}s, at most {@code limit}; else null. */
  public @Nullable PlainSets plainSets(int limit) {
    if (!deferred || announcedSets == 0) {
      return null;
    }
    return scanned != null && announcedSets <= limit
        ? scanned
        : SetScanner.scan(unread, 0, limit, Math.min(limit, announcedSets));
  }

  /** Removes the requests that {@link #plainSets} has just returned. */
  public void remove(PlainSets sets) {
    removed += sets.count();
    announcedSets -= sets.count();
    announcedBytes -= endOf(sets) - unread.from;
    unread.lend(endOf(sets));
    deferOrParse();
  }

  /**
   * Whether there is a {@link #first} request. Parses the input that was kept for {@link
   * #plainSets}.
   */
  public boolean hasRequest() {
    if (deferred) {
      parse();
    }
    return !queue.isEmpty();
  }

  /** Parses requests until too many of them wait. */
  private void parse() {
    deferred = false;
    scanned = null;
    announcedSets = 0;
    announcedBytes = 0;
    try {
      oneByOne = isUnauthenticated.getAsBoolean();
      WireRequest next = pausing ? null : parser.next(unread);
      if (next != null && queue.isEmpty() && !unread.isEmpty()) {
        queue = new ArrayDeque<>(); // with G1, each addition to an old one costs a memory fence
      }
      while (next != null) {
        queue.add(next);
        if (!oneByOne) {
          listener.arrived(removed + queue.size(), next);
        }
        pausing = oneByOne;
        anonymousRequests += oneByOne ? 1 : 0;
        addWaiting(next.weight());
        next = isFull() ? null : parser.next(unread);
      }
    } catch (ProtocolException e) {
      unread.clear();
      protocolError = "ERR Protocol error: " + e.getMessage();
    }
    unread.trim();
    behind = isFull() && !unread.isEmpty();
    countUnparsed();
  }

  private void countUnparsed() {
    // Deferred input counts as parsed, which spares the counter that all threads share.
    int bytes = deferred ? 0 : unread.length();
    begun.setOpaque(deferred ? unread.length() : parser.parsed());
    long more = bytes - unparsed.getPlain();
    if (more != 0) {
      unparsedOfAll.addAndGet(more);
      unparsed.setOpaque(bytes);
    }
    ofListener.setOpaque(listener.bytes());
    countAll();
  }

  private void countAll() {
    long parsed = waiting.getPlain() + begun.getPlain();
    long all = closed ? 0 : parsed + unparsed.getPlain() + ofListener.getPlain();
    // Input behind one of the first requests is not anonymous yet, since that may be AUTH.
    boolean anonymous = oneByOne && (!pausing || anonymousRequests > OPENING_REQUESTS);
    budget.holds(anonymous ? 0 : all, parsed);
    budgetOfAnonymous.holds(anonymous ? all : 0, 0);
  }

  private void addWaiting(long bytes) {
    waiting.setOpaque(waiting.getPlain() + bytes);
  }

  /** The approximate memory of parsed requests, including the arguments of an incomplete one. */
  public long parsed() {
    return waiting.getOpaque() + begun.getOpaque();
  }

  /** The number of unparsed bytes. */
  public long unparsed() {
    return unparsed.getOpaque();
  }

  /** See {@link Listener#bytes}. */
  public long ofListener() {
    return ofListener.getOpaque();
  }

  public boolean isEmpty() {
    return queue.isEmpty() && !deferred;
  }

  /** The next request; ask {@link #hasRequest} first. */
  public WireRequest first() {
    return queue.element();
  }

  public void removeFirst() {
    removed++;
    long weight = queue.remove().weight();
    addWaiting(-weight);
    setTaken(taken + weight);
    countAll();
    if (behind && hasCapacity()) {
      parse();
    }
  }

  private void setTaken(long bytes) {
    taken = bytes;
    budgetOfTaken.holds(bytes);
  }

  private boolean isFull() {
    return pausing || waiting.getPlain() > maxWaiting;
  }

  private boolean hasCapacity() {
    return !pausing && waiting.getPlain() <= maxWaiting / 2;
  }

  /** The requests that were taken from the queue have ended, and no longer count. */
  public void executed() {
    setTaken(0);
    if (ofListener.getPlain() > 0) {
      countUnparsed();
    }
  }

  /** Resumes parsing after the requests that were taken from the queue are executed. */
  public void resume() {
    pausing = false;
    if (behind && hasCapacity()) {
      parse();
      if (budgetOfAnonymous.isTooMuch()) {
        dropForLackOfMemory();
      }
    }
  }

  /**
   * Whether to read more input. Some clients write all their requests before they read replies.
   * Their input is kept as bytes, up to a limit; otherwise both sides would wait forever.
   */
  public boolean shouldRead(boolean clientReadsReplies) {
    return (clientReadsReplies || pausing)
        ? !behind && !isFull()
        : unread.length() < maxUnparsed && unparsedOfAll.get() < maxUnparsedOfAll;
  }

  /** Whether few enough requests wait to resume reading. */
  public boolean shouldResumeReading() {
    return !behind && hasCapacity();
  }

  /** The protocol error to send after the replies to earlier requests. */
  public Optional<String> protocolError() {
    return Optional.ofNullable(protocolError);
  }

  /** Drops all waiting requests and all later input. Those in flight count until they end. */
  public void close() {
    closed = true;
    deferred = false;
    queue.clear();
    waiting.setOpaque(0);
    unread.clear();
    behind = false; // later input is read and dropped
    countUnparsed();
  }

  public boolean isClosed() {
    return closed;
  }
}
