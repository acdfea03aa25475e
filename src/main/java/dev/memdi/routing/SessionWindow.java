package dev.memdi.routing;

import dev.memdi.api.Assurance;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.MessageCopies;
import dev.memdi.api.feature.Feature;
import dev.memdi.config.Limits;
import dev.memdi.memory.HeapGuard;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.search.shard.IndexCodec;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Counts the bytes of a session's operations, and admits new ones within the limits in force. */
final class SessionWindow {
  /** The class by which an operation is admitted. */
  enum Size {
    SMALL,
    /** Its copies must fit into the free heap. */
    LARGE,
    /** It is also larger than the whole window. */
    OVERSIZED,
    /**
     * It is always admitted, since the requests that fill the window may be waiting for it. A
     * coordinator limits its batches in flight by itself.
     */
    COORDINATION;

    boolean isLarge() {
      return this == LARGE || this == OVERSIZED;
    }
  }

  static final Refusal NO_MEMORY = new Refusal.Busy("this node's memory for large writes");

  /** No smaller operation counts as large, however small the heap is. */
  private static final int MIN_LARGE_BYTES = 4 << 20;

  private final int shard;
  private final ClientMemory memory;
  private final Supplier<Limits> configured;
  private final long capacity;
  private ClusterView view = new ClusterView(List.of());
  private int level = ClusterLimits.UNKNOWN;
  private Limits own; // as last read from the configuration
  private Limits inForce; // in the whole cluster
  private long commandLimit; // what the loans of reshardings leave of the limit in force
  private boolean forwards = true; // whether another node leads the shard
  private long bytes;
  private long exemptBytes; // a part of bytes
  private long outsideBytes; // the part of bytes for which isOutside holds

  SessionWindow(int shard, Supplier<Limits> configured, ClientMemory memory) {
    this.shard = shard;
    this.memory = memory;
    this.configured = configured;
    this.own = configured.get();
    this.inForce = own.in(view);
    this.commandLimit = presentCommandLimit();
    this.capacity = own.sessionPendingBytes();
  }

  void viewChanged(ClusterView next) {
    view = next;
    level = ClusterLimits.levelOf(view);
    own = configured.get();
    inForce = own.in(view);
    commandLimit = presentCommandLimit();
  }

  private long presentCommandLimit() {
    return memory.account().commandLimit(inForce.commandMemory());
  }

  /** Follows the live limit for values, and the loans. Returns whether the bounds have changed. */
  boolean followSettings() {
    boolean changed =
        own.value() != configured.get().value() || commandLimit != presentCommandLimit();
    if (changed) {
      viewChanged(view);
    }
    return changed;
  }

  /** Records whether another node leads the shard. Returns whether that has changed. */
  boolean setForwards(boolean now) {
    boolean changed = forwards != now;
    forwards = now;
    return changed;
  }

  /** What to ask the replicas for, so that all of them understand it. */
  ChangeDetail readable(ChangeDetail wanted) {
    return wanted == ChangeDetail.NOTIFICATIONS && !Feature.NOTIFICATION_POLLS.isIn(level)
        ? ChangeDetail.KEYS_AND_CREATIONS
        : wanted;
  }

  /** Whether this node knows the feature level and the limits of its cluster. */
  boolean hasJoined() {
    return level != ClusterLimits.UNKNOWN;
  }

  WriteBounds bounds() {
    WriteBounds usual = inForce.bounds();
    long heap = Math.min(usual.memory(), presentCommandLimit());
    return new WriteBounds(usual.value(), usual.operation(), heap, usual.room());
  }

  /** A command that lacks only the memory of a loan is not too large: it may be retried later. */
  Outcome blamingLoan(Outcome outcome) {
    if (!memory.account().isLending()) {
      return outcome;
    }
    return switch (outcome) {
      case Outcome.Refused(Refusal why) -> new Outcome.Refused(blamingLoan(why));
      case Outcome.Done(Result.Many(var results), Assurance assurance) ->
          new Outcome.Done(
              new Result.Many(results.stream().map(this::blamingLoan).toList()), assurance);
      default -> outcome;
    };
  }

  private Result blamingLoan(Result result) {
    return result instanceof Result.Failed(Refusal why)
        ? new Result.Failed(blamingLoan(why))
        : result;
  }

  private Refusal blamingLoan(Refusal why) {
    return why instanceof Refusal.TooLarge large
            && large.kind() == RefusalKind.LARGE_MEMORY
            && large.limit() < large.size()
            && large.size() <= inForce.commandMemory()
            && memory.account().isLending()
        ? MemoryAccount.LENT
        : why;
  }

  long maxAnswerBytes() {
    return own.message();
  }

  long bytes() {
    return bytes;
  }

  /** The size of the operations that count against the capacity. */
  long used() {
    return bytes - exemptBytes - outsideBytes;
  }

  Refusal full() {
    return new Refusal.Busy("this node's queue for shard " + shard);
  }

  Size classify(Submission submission, int size) {
    Operation operation = submission.operation();
    if (operation instanceof Operation.Coordination
        || (operation instanceof Operation.Fetch && !IndexCodec.isRequest(operation))
        || submission.control() instanceof ControlRequest.ChangeFreeze) {
      return Size.COORDINATION;
    } else if (size > capacity) {
      return Size.OVERSIZED;
    }
    return size > Math.max(MIN_LARGE_BYTES, inForce.commandMemory() / 16) ? Size.LARGE : Size.SMALL;
  }

  /** Whether an operation leaves the whole capacity to the others. */
  static boolean isOutside(PendingOperation pending) {
    return pending.size() == Size.OVERSIZED || pending.reservesOwnSize();
  }

  /** Why a new operation does not fit, if it may pass {@code passedBytes} of paused writes. */
  Optional<Refusal> refuse(PendingOperation pending, long passedBytes) {
    if (pending.size() == Size.COORDINATION) {
      return Optional.empty(); // the nodes that received its requests have checked the level
    } else if (!isOutside(pending) && used() - passedBytes + pending.bytes() > capacity) {
      return Optional.of(full());
    }
    Optional<Refusal> refusal =
        pending.size() == Size.OVERSIZED ? refuseOversized(pending) : refuseCopies(pending);
    if (refusal.isPresent()) {
      return refusal;
    }
    return isBudgeted(pending) && memory.account().guard().refuses(pending.bytes())
        ? Optional.of(HeapGuard.FULL)
        : refuseUnreadable(pending);
  }

  /** Refuses an operation that a node of an earlier release could not read. */
  Optional<Refusal> refuseUnreadable(PendingOperation pending) {
    return hasJoined() ? FeatureCheck.ofLevel(level, pending.operation()) : Optional.empty();
  }

  private Optional<Refusal> refuseOversized(PendingOperation pending) {
    if (pending.bytes() > inForce.message()) {
      return Optional.of(
          !hasJoined() && pending.bytes() <= own.message()
              ? ClusterLimits.NOT_JOINED
              : new Refusal.TooLarge("the operation", pending.bytes(), inForce.message()));
    }
    return outsideBytes > 0 && !pending.reservesOwnSize()
        ? Optional.of(full())
        : refuseCopies(pending);
  }

  /** Refuses a large operation whose copies would not fit into the free heap. */
  Optional<Refusal> refuseCopies(PendingOperation pending) {
    Submission.Purpose purpose = pending.submission().purpose();
    boolean oversized = pending.size() == Size.OVERSIZED;
    boolean copiesReads = forwards && view.nodes().size() > 1;
    if (!pending.size().isLarge()
        || (purpose == Submission.Purpose.REDELIVERY && !oversized)
        || (!pending.isWrite() && !copiesReads)) {
      return Optional.empty();
    }
    boolean restores = purpose.restores();
    boolean contended = view.nodes().size() > 1 && !restores;
    int copies =
        Math.max(
            MessageCopies.bySize(pending.bytes(), oversized, contended),
            !restores && pending.operation() instanceof Operation.Write write
                ? MessageCopies.byKind(write, contended)
                : 0);
    return MessageCopies.refusal(bounds(), pending.bytes(), memory.freeForData(), copies)
        .map(this::blamingLoan);
  }

  /** A patient write waits in its backlog, and its edge has paid for it. */
  private static boolean isBudgeted(PendingOperation pending) {
    return pending.bytes() > HeapGuard.SMALL
        && pending.isWrite()
        && !pending.request().patient()
        && pending.size() != Size.COORDINATION;
  }

  /** Counts a new operation, unless it is a large write for which the node has no memory. */
  boolean tryAdd(PendingOperation pending) {
    if (isBudgeted(pending)) {
      Reservation paid = memory.account().reserve(Use.REQUESTS);
      if (paid.child().refusesOverdraft(paid)) {
        return false;
      }
      paid.set(MemoryAccount.sizeOf(pending.bytes()));
      pending.exchangePayment(paid);
    }

    count(pending, pending.bytes());
    return true;
  }

  /** Counts bytes of an operation without any check. */
  void count(PendingOperation pending, long delta) {
    bytes += delta;
    outsideBytes += isOutside(pending) ? delta : 0;
    // A search may wait minutes for a build, and its command has paid for it.
    boolean isSearch = IndexCodec.isRequest(pending.operation());
    exemptBytes += pending.size() == Size.COORDINATION || isSearch ? delta : 0;
  }

  void remove(PendingOperation pending) {
    count(pending, -pending.bytes());
    Reservation paid = pending.exchangePayment(null);
    if (paid != null) {
      paid.close();
    }
  }
}
