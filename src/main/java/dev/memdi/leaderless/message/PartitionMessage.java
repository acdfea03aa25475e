package dev.memdi.leaderless.message;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.SizeEstimate;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.replication.PageDigest;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.List;
import java.util.function.UnaryOperator;

/** A message between the replicas of a partition. It may be lost, duplicated or reordered. */
public sealed interface PartitionMessage extends PartitionCommand {
  /** For all but keys and values. */
  int OTHER_BYTES = 512;

  /** The name of the node that sends it. */
  String from();

  default boolean isReadResponse() {
    return (this instanceof Compressed compressed ? compressed.report() : this)
        instanceof ReadResponse;
  }

  /** The approximate size. */
  default int sizeEstimate() {
    long size =
        switch (this) {
          case Replicate states -> states.put().bytes();
          case SyncPage sync -> sync.page().bytes();
          case SyncDigest digest ->
              8L * digest.digest().hashes().size() + digest.digest().page().bytes();
          case SyncRequest wanted -> 8L * wanted.hashes().size();
          case Forwarded forwarded -> OperationSize.of(forwarded.request().operation());
          case Answered answered -> SizeEstimate.of(answered.outcome());
          case ReplicaAck _, SyncAck _, SliceAck _ -> 0;
          case ReadRequest read ->
              read.keys().stream().mapToLong(key -> 8L + key.bytes().length()).sum();
          case ReadResponse response -> response.put().bytes();
          case Slice slice -> slice.bytes().length();
          case WatchRequest watch -> watch.prefix().length();
          case WatchResponse watch -> SizeEstimate.of(watch.changes());
          case Compressed compressed -> compressed.report().sizeEstimate() - OTHER_BYTES;
        };
    return (int) Math.min(Integer.MAX_VALUE, OTHER_BYTES + size);
  }

  /** A message that carries the status of its sender. */
  sealed interface Report extends PartitionMessage {
    ReplicaStatus status();

    /** Returns this message with all its version vectors changed. */
    default Report with(UnaryOperator<DotSet> change) {
      ReplicaStatus status = status().with(change);
      return switch (this) {
        case Replicate states -> new Replicate(from(), status, changed(states.put(), change));
        case ReplicaAck ack -> new ReplicaAck(from(), status, ack.asks());
        case SyncAck ack -> new SyncAck(from(), status, ack.follows());
        case ReadResponse read ->
            new ReadResponse(from(), status, read.number(), changed(read.put(), change));
      };
    }

    private static Put changed(Put put, UnaryOperator<DotSet> change) {
      return new Put(change.apply(put.versionVector()), put.items());
    }
  }

  /**
   * A message whose version vectors omit retired entries: see {@link RetiredWriters}.
   *
   * @param retired the hash of the sender's retired entries
   * @param leftOut the hash of the omitted entries, or {@link #WHOLE}
   */
  record Compressed(String from, long retired, long leftOut, Report report)
      implements PartitionMessage {
    public static final long WHOLE = 0;
  }

  /**
   * The whole states of some keys, for replication, read repair, anti-entropy and hinted handoff.
   */
  record Replicate(String from, ReplicaStatus status, Put put) implements Report {}

  /**
   * The sender's status, which also acknowledges {@link Replicate}.
   *
   * @param asks whether the sender wants the receiver's status
   */
  record ReplicaAck(String from, ReplicaStatus status, boolean asks) implements Report {}

  /** The hashes of a page of a full sync. The answer is {@link SyncAck} or {@link SyncRequest}. */
  record SyncDigest(String from, PageDigest digest) implements PartitionMessage {}

  /** Requests the items of a {@link SyncDigest} that differ. The answer is {@link SyncPage}. */
  record SyncRequest(String from, List<Long> hashes) implements PartitionMessage {
    public SyncRequest {
      hashes = List.copyOf(hashes);
    }
  }

  /**
   * A page of a full sync. The answer is {@link SyncAck}.
   *
   * @param isRest whether it has only the requested items
   */
  record SyncPage(String from, Page page, boolean isRest) implements PartitionMessage {}

  /**
   * Acknowledges a page of a full sync.
   *
   * @param follows whether the page followed the previous one; otherwise the sender starts again
   */
  record SyncAck(String from, ReplicaStatus status, boolean follows) implements Report {}

  /** A request that the sender can't execute, since its replica is not complete. */
  record Forwarded(String from, long number, Request request) implements PartitionMessage {}

  /** The answer to {@link Forwarded}. */
  record Answered(String from, long number, Outcome outcome) implements PartitionMessage {}

  /** Asks for the next change from a position on, for a watch on a node without data. */
  record WatchRequest(String from, long number, Bytes prefix, long position)
      implements PartitionMessage {}

  /** The answer to {@link WatchRequest}. */
  record WatchResponse(String from, long number, Changes changes) implements PartitionMessage {}

  /** Asks for the states of some keys, for a quorum read. */
  record ReadRequest(String from, long number, List<Key> keys) implements PartitionMessage {
    public ReadRequest {
      keys = List.copyOf(keys);
    }
  }

  /** The answer to {@link ReadRequest}. */
  record ReadResponse(String from, ReplicaStatus status, long number, Put put) implements Report {}

  /**
   * A part of a message that is too large for the transport. The answer is {@link SliceAck}.
   *
   * @param total the length of the message
   * @param begin where the slice begins in it
   */
  record Slice(String from, long number, int total, int begin, Bytes bytes)
      implements PartitionMessage {}

  /**
   * @param length how much of the message has arrived
   */
  record SliceAck(String from, long number, int length) implements PartitionMessage {}
}
