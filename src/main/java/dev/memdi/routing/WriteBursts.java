package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Burst;
import dev.memdi.api.Condition;
import dev.memdi.api.Operation;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.ControlCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Groups the writes that are to be sent. A burst has writes of one edge: this node, or a client
 * that numbers them itself. Writes of one edge that ask for the same ack stay in the order of their
 * arrival.
 *
 * @param encoder empty between calls
 * @param numbers returns another number for each burst
 */
record WriteBursts(BurstEncoder encoder, int burstBytes, LongSupplier numbers) {
  /** Writes that are sent in one message. */
  record WriteBurst(long number, Supplier<Burst> encoding, int bytes, List<Long> ackLeader) {
    /** Returns the burst. Call it only once, since each call encodes a large write again. */
    Burst burst() {
      return encoding.get();
    }

    /** Whether it takes too long to encode on an event loop. */
    boolean isLarge() {
      return bytes > LARGE;
    }
  }

  private static final int LARGE = 32 << 20;

  private record Group(
      long session, boolean ackLeader, List<Map.Entry<Long, PendingOperation>> writes) {}

  /** Encodes the due writes in as few bursts as the size limit allows, and marks them as sent. */
  List<WriteBurst> of(Map<Long, PendingOperation> writes, long allowance, long now) {
    Map<Long, Group> groups = new LinkedHashMap<>();
    long floor = 0;
    Group last = null;
    boolean whole = false;
    for (Map.Entry<Long, PendingOperation> entry : writes.entrySet()) {
      PendingOperation pending = entry.getValue();
      long session = pending.session();
      if (floor == 0 && session == PendingOperation.OWN) {
        floor = entry.getKey(); // this node's own sequences arrive in order
      }
      if (pending.isDue()) {
        boolean ackLeader = mayAckByLeader(pending);
        if (last == null || last.session() != session || last.ackLeader() != ackLeader) {
          long key = ackLeader ? 1 : session; // no session has the number 1
          last = groups.computeIfAbsent(key, _ -> new Group(session, ackLeader, new ArrayList<>()));
        }
        last.writes().add(entry);
        whole |= pending.needsWholeBurst();
      }
    }
    List<WriteBurst> bursts = new ArrayList<>();
    for (Group group : groups.values()) {
      encode(group, floor, whole, allowance, now, bursts);
    }
    return bursts;
  }

  private void encode(
      Group group,
      long ownFloor,
      boolean whole,
      long allowance,
      long now,
      List<WriteBurst> bursts) {
    List<Long> sequences = new ArrayList<>();
    long number = 0;
    long floor = ownFloor;
    BurstContent content = BurstContent.PLAIN;
    boolean endsBurst = false; // a leader sees only the last write's reservation
    for (Map.Entry<Long, PendingOperation> write : group.writes()) {
      PendingOperation pending = write.getValue();
      BurstContent before = content;
      content = BurstContent.of(pending.operation());
      if (encoder.count() > 0
          && (endsBurst
              || content != before
              || encoder.sizeInBytes() + pending.bytes() > burstBytes)) {
        bursts.add(finish(number, sequences, floor, group.ackLeader()));
        sequences = new ArrayList<>();
      }
      if (encoder.count() == 0) {
        number = numbers.getAsLong();
        if (group.session() != PendingOperation.OWN) {
          encoder.of(group.session());
        }
        if (whole) {
          encoder.markWhole();
        }
      }
      if (group.session() != PendingOperation.OWN) {
        floor = pending.request().number().map(WriteNumber::loggedFloor).orElse(floor);
      }
      Operation.Write operation =
          ControlCodec.encode(
              (Operation.Write) pending.operation(), pending.submission().control());
      if (pending.bytes() > LARGE && encoder.count() == 0) {
        Supplier<Burst> later =
            encoder.buildLater(write.getKey(), operation, pending.allowance(allowance), floor);
        List<Long> ackLeader = group.ackLeader() ? List.of(write.getKey()) : List.of();
        bursts.add(new WriteBurst(number, later, pending.bytes(), ackLeader));
      } else {
        encoder.add(write.getKey(), operation, pending.allowance(allowance));
        sequences.add(write.getKey());
      }
      endsBurst = pending.reservedBytes() > 0;
      pending.sent(number, now);
    }
    if (encoder.count() > 0) {
      bursts.add(finish(number, sequences, floor, group.ackLeader()));
    }
  }

  private WriteBurst finish(long number, List<Long> sequences, long floor, boolean ackLeader) {
    Burst burst = encoder.build(floor);
    List<Long> early = ackLeader ? List.copyOf(sequences) : List.of();
    return new WriteBurst(number, () -> burst, burst.size(), early);
  }

  /**
   * Whether the leader may acknowledge a write before its commit. The result must be known without
   * applying the write. It must also be the first attempt, since a retry may be a duplicate in the
   * log. For a write that a client has numbered, only the shard can tell.
   */
  private static boolean mayAckByLeader(PendingOperation pending) {
    return pending.request().ack() == Ack.LEADER
        && !pending.wasSent()
        && pending.session() == PendingOperation.OWN
        && pending.operation() instanceof Operation.Set set
        && set.condition() instanceof Condition.Always;
  }
}
