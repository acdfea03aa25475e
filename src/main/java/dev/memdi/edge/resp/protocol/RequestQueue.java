package dev.memdi.edge.resp.protocol;

import dev.memdi.command.CommandException;
import dev.memdi.config.Limits;
import dev.memdi.config.Settings;
import dev.memdi.memory.HeapGuard;
import dev.memdi.memory.Intake;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.guard.PlainSets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The input of a client that is not executed yet: parsed requests, then unparsed bytes, and then
 * the <i>backlog</i> of a client that sends without reading its replies. Only the connection's
 * thread may use it, except for the methods that return sizes.
 */
public final class RequestQueue {
  /** Plain sets are in the heap as input, as a run and as a message. */
  private static final long SET_COPIES = 3;

  /**
   * The parser runs this far ahead while memory is short: tiny requests take ten times their size.
   */
  private static final int MIN_WAITING = 1 << 10;

  /** The heap of a piece of the backlog beside its bytes. */
  private static final int PIECE_BYTES = 32;

  /** A client may send this much behind an error before it must read that. */
  private static final int MAX_DROPPED = 64 << 20;

  /** The requests of a handshake, up to the one that authenticates. */
  private static final int OPENING_REQUESTS = 8;

  private static final String TOO_MUCH =
      "ERR the requests of all clients take too much memory: try again later";

  private static final String TOO_LONG =
      "ERR the pipeline does not fit into this node's free memory, and the rest was not executed:"
          + " send it in parts, or read replies while sending";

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
  private final MemoryAccount account;
  private final Intake intake;
  private final Reservation ofAnonymous;
  private final HeapGuard guard;

  /** The cost of the requests that are being executed, or that an open transaction has queued. */
  private long taken;

  private long started; // the cost of a Java client's requests, which outlast their batch

  private Deque<WireRequest> queue = new ArrayDeque<>();
  private final InputBuffer unread = new InputBuffer();
  private Deque<byte[]> backlog = new ArrayDeque<>(0); // one array would be copied to grow
  private long backlogBytes;
  private long received;
  private long dropped;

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
  private Runnable whenClosed = () -> {};
  private boolean isShort; // of memory, at the last parsing
  private boolean oneByOne; // the client had not authenticated at the last parsing
  private long anonymousRequests;
  private Listener listener = new Listener() {};
  private long removed;
  private long removedAtStall = -1;
  private int announcedSets; // of the deferred input
  private int announcedBytes;
  private @Nullable PlainSets scanned; // all announced sets, if one scan has found them

  /**
   * @param isUnauthenticated whether the client still has to authenticate. It then gets little
   *     memory: its requests are short, and each is executed before the next is parsed.
   */
  public RequestQueue(
      Settings settings,
      Supplier<Limits> inForce,
      MemoryAccount account,
      Intake intake,
      BooleanSupplier isUnauthenticated) {
    this.account = account;
    this.intake = intake;
    this.ofAnonymous = account.reserve(Use.ANONYMOUS);
    this.guard = account.guard();
    this.isUnauthenticated = isUnauthenticated;

    this.parser =
        new RequestParser(
            () -> Math.max(inForce.get().value(), inForce.get().key()),
            settings.limits().message(),
            isUnauthenticated,
            length ->
                !guard.isNearlyFull() && account.child(Use.REQUESTS).fits(Intake.costOf(length)));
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

  /**
   * Adds input; ignores it after a protocol error or after {@link #close}. See {@link #shouldRead}
   * for {@code clientReadsReplies}.
   */
  public void append(ByteBuf more, boolean clientReadsReplies) {
    if (protocolError != null || closed) {
      dropped += more.readableBytes();
      return;
    }
    int arrived = more.readableBytes();
    received += arrived;
    if (extendsBacklog(clientReadsReplies)) {
      backlog.add(ByteBufUtil.getBytes(more));
      backlogBytes += arrived;
      behind = true;
    } else {
      while (!behind && protocolError == null && more.isReadable() && parser.feed(more, unread)) {
        parse();
      }
      if (protocolError == null && more.isReadable()) {
        unread.append(more);
      }
    }
    if (behind) {
      countUnparsed();
    } else {
      deferOrParse();
    }
    intake.moved(arrived);

    if (!behind && parser.isInArray() && guard.refuses(parser.announced())) {
      parser.skip(CommandException.line(HeapGuard.FULL));
      parse();
    }
    dropIfAnonymousAndTooMuch();
  }

  private boolean extendsBacklog(boolean clientReadsReplies) {
    return !backlog.isEmpty() || (!clientReadsReplies && !oneByOne && (behind || isFull()));
  }

  private long costOfBacklog() {
    return backlogBytes + (long) PIECE_BYTES * backlog.size();
  }

  /** The bytes that count as the client's progress. */
  public long received() {
    return received + Math.min(dropped, MAX_DROPPED);
  }

  /** Strangers get no place in the queue of users, so their input can't wait. */
  private void dropIfAnonymousAndTooMuch() {
    if (ofAnonymous.bytes() > 0 && ofAnonymous.child().refusesAtLimit(ofAnonymous)) {
      dropForLackOfMemory();
    }
  }

  /** Drops the input that is not parsed yet, and ends the connection after the earlier replies. */
  public void dropForLackOfMemory() {
    String error = backlog.isEmpty() ? TOO_MUCH : TOO_LONG;
    if (parser.isInArray()) {
      parser.skip(error);
    }
    protocolError = error;
    clearInput();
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
    return sets != null;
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
    taken += SET_COPIES * (endOf(sets) - unread.from);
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
    isShort = unread.length() > MIN_WAITING / 8 && Intake.isShort(account);
    deferred = false;
    scanned = null;
    announcedSets = 0;
    announcedBytes = 0;
    try {
      oneByOne = isUnauthenticated.getAsBoolean();
      WireRequest next = pausing ? null : parseNext();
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
        next = isFull() ? null : parseNext();
      }
    } catch (ProtocolException e) {
      clearInput();
      protocolError = "ERR Protocol error: " + e.getMessage();
    }
    unread.trim();
    behind = isFull() && !(unread.isEmpty() && backlog.isEmpty());
    countUnparsed();
  }

  private @Nullable WireRequest parseNext() throws ProtocolException {
    WireRequest next = parser.next(unread);
    while (next == null && !backlog.isEmpty()) {
      backlogBytes -= backlog.element().length;
      unread.append(Unpooled.wrappedBuffer(backlog.remove()));
      backlog = backlog.isEmpty() ? new ArrayDeque<>(0) : backlog; // a deque never shrinks
      next = parser.next(unread);
    }
    return next;
  }

  private void clearInput() {
    unread.clear();
    backlog.clear();
    backlogBytes = 0;
  }

  private void countUnparsed() {
    begun.setOpaque(
        deferred ? unread.length() : parser.parsed()); // deferred input counts as parsed
    unparsed.setOpaque(deferred ? 0 : unread.length() + backlogBytes);
    intake.holdsBacklog(costOfBacklog());
    ofListener.setOpaque(listener.bytes());
    countAll();
  }

  private void countAll() {
    long input =
        closed ? 0 : costOfInput(begun.getPlain()) + MemoryAccount.sizeOf(parser.reserved());
    // Input behind one of the first requests is not anonymous yet, since that may be AUTH.
    boolean anonymous = oneByOne && (!pausing || anonymousRequests > OPENING_REQUESTS);
    intake.holds(taken + started + (anonymous ? 0 : input));
    ofAnonymous.set(anonymous && input > Intake.FREE ? input : 0);
  }

  private long costOfInput(long incomplete) {
    return Intake.costOf(waiting.getPlain())
        + Intake.costOf(incomplete)
        + (deferred ? 0 : MemoryAccount.sizeOf(unread.array.length))
        + ofListener.getPlain();
  }

  /**
   * Whether the memory allows to read more. If the connection can't continue without, it waits for
   * that memory, and its {@link Intake} resumes it.
   *
   * @param clientReadsReplies if not, it may read them only after it has sent all requests
   * @param isBusy whether a batch is being executed
   */
  public boolean hasMemoryToRead(boolean clientReadsReplies, boolean isBusy) {
    if (protocolError != null) {
      return true; // the input is dropped
    } else if (extendsBacklog(clientReadsReplies)) {
      return intake.mayExtendBacklog(costOfBacklog(), unparsed() < maxUnparsed);
    } else if (clientReadsReplies && (isBusy || hasWork())) {
      return intake.mayReadAhead();
    }
    long missing = deferred ? 0 : parser.announced() - parser.parsed() - unread.length();
    return intake.mayRead(missing > 0 ? taken + costOfInput(parser.announced()) : 0);
  }

  /** See {@link Intake#isOverdrawn}. */
  public boolean isOverdrawn() {
    return intake.isOverdrawn();
  }

  /** Whether requests will end without further input. */
  public boolean hasWork() {
    return waiting.getOpaque() > 0 || announcedSets > 0 || started > 0;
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

  /** Tests up to {@code limit} parsed requests, from the {@link #first} on. */
  public boolean anyMatch(int limit, Predicate<WireRequest> test) {
    return queue.stream().limit(limit).anyMatch(test);
  }

  public void removeFirst() {
    removed++;
    long weight = queue.remove().weight();
    addWaiting(-weight);
    taken += Intake.costOf(weight);
    countAll();
    if (behind && hasCapacity()) {
      parse();
    }
  }

  private boolean isFull() {
    long parsed = waiting.getPlain();
    return pausing || parsed > maxWaiting || (parsed > MIN_WAITING && isShort);
  }

  private boolean hasCapacity() {
    return !pausing && waiting.getPlain() <= (isShort ? MIN_WAITING : maxWaiting) / 2;
  }

  /**
   * The requests that were taken from the queue have ended, or wait for other clients.
   *
   * @param queued the weight of those that an open transaction still holds
   */
  public void executed(long queued) {
    taken = Math.min(taken, 2 * Intake.costOf(queued));
    ofListener.setOpaque(listener.bytes());
    intake.holdsBacklog(costOfBacklog()); // frees what it has reserved for a read that never came
    started(started);
  }

  /** Sets the size of the requests that a Java client has in flight. */
  public void startedBytes(long bytes) {
    if (Intake.costOf(bytes) != started) {
      started(Intake.costOf(bytes));
    }
  }

  private void started(long cost) {
    started = cost;
    countAll();
    if (taken == 0 && !hasWork() && !behind) {
      intake.ended();
    }
  }

  /** Resumes parsing after the requests that were taken from the queue are executed. */
  public void resume() {
    pausing = false;
    if (behind && hasCapacity()) {
      parse();
      dropIfAnonymousAndTooMuch();
    }
  }

  /**
   * Whether to read more input. Some clients write all their requests before they read replies.
   * Their input is kept as bytes; otherwise both sides would wait forever. Only a client that
   * {@link #readsNothing} may exceed the limit for that.
   */
  public boolean shouldRead(boolean clientReadsReplies) {
    if (TOO_LONG.equals(protocolError)) {
      return true; // unread input would reset the connection before the client has the error
    }
    return (clientReadsReplies || pausing)
        ? !behind && !isFull()
        : unparsed() < maxUnparsed || (removed == removedAtStall && !backlog.isEmpty());
  }

  /** The client has stopped reading. That holds until its next request is executed. */
  public void readsNothing() {
    removedAtStall = removed;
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
    clearInput();
    behind = false; // later input is read and dropped
    countUnparsed();
    intake.close();
    Runnable then = whenClosed;
    whenClosed = () -> {};
    then.run();
  }

  /** Runs {@code then} at the next {@link #close}. */
  public void whenClosed(Runnable then) {
    whenClosed = then;
  }

  public boolean isClosed() {
    return closed;
  }
}
