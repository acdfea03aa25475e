package dev.memdi.leaderless.message;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.ChangesCodec;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import dev.memdi.leaderless.core.replication.PageDigest;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.wire.DotSetCodec;
import dev.memdi.leaderless.wire.StatesCodec;
import java.io.NotSerializableException;
import java.util.List;
import java.util.Optional;

/** Serializes {@link PartitionMessage} messages. Registered in {@code reference.conf}. */
public final class PartitionSerializer extends ActorMessageSerializer<PartitionMessage> {
  /** Every node knows this number: it must never change. */
  public static final int IDENTIFIER = 4114;

  private static final String REPLICATE = "s1";
  private static final String REPLICA_ACK = "h1";
  private static final String SYNC_PAGE = "c1";
  private static final String SYNC_DIGEST = "o1";
  private static final String SYNC_REQUEST = "w1";
  private static final String SYNC_ACK = "t1";
  private static final String FORWARDED = "f1";
  private static final String ANSWERED = "a1";
  private static final String READ_REQUEST = "l1";
  private static final String READ_RESPONSE = "e1";
  private static final String SLICE = "p1";
  private static final String SLICE_ACK = "q1";
  private static final String WATCH_REQUEST = "v1";
  private static final String WATCH_RESPONSE = "n1";

  /** Precedes the manifest of a message whose version vectors are compressed. */
  private static final String COMPRESSED = "b";

  /** The position is the number on the wire, so append only. */
  private static final List<Ack> ACKS = List.of(Ack.ONE, Ack.QUORUM, Ack.ALL, Ack.DISK);

  private static final List<Consistency> CONSISTENCIES =
      List.of(
          Consistency.LOCAL,
          Consistency.ONE,
          Consistency.QUORUM,
          Consistency.ALL,
          Consistency.LINEARIZABLE);

  public PartitionSerializer() {
    super(IDENTIFIER, PartitionMessage.class, "message between replicas of a partition");
  }

  @Override
  protected String nameOf(PartitionMessage message) {
    return switch (message) {
      case PartitionMessage.Replicate states -> REPLICATE;
      case PartitionMessage.ReplicaAck ack -> REPLICA_ACK;
      case PartitionMessage.SyncPage sync -> SYNC_PAGE;
      case PartitionMessage.SyncDigest digest -> SYNC_DIGEST;
      case PartitionMessage.SyncRequest wanted -> SYNC_REQUEST;
      case PartitionMessage.SyncAck ack -> SYNC_ACK;
      case PartitionMessage.Forwarded forwarded -> FORWARDED;
      case PartitionMessage.Answered answered -> ANSWERED;
      case PartitionMessage.ReadRequest read -> READ_REQUEST;
      case PartitionMessage.ReadResponse response -> READ_RESPONSE;
      case PartitionMessage.Slice slice -> SLICE;
      case PartitionMessage.SliceAck ack -> SLICE_ACK;
      case PartitionMessage.WatchRequest watch -> WATCH_REQUEST;
      case PartitionMessage.WatchResponse watch -> WATCH_RESPONSE;
      case PartitionMessage.Compressed compressed -> COMPRESSED + nameOf(compressed.report());
    };
  }

  @Override
  protected void write(PartitionMessage message, ByteWriter out) {
    out.putText(message.from());
    switch (message) {
      case PartitionMessage.Replicate states -> {
        write(states.status(), out);
        StatesCodec.write(states.put(), out);
      }
      case PartitionMessage.ReplicaAck ack -> {
        write(ack.status(), out);
        out.putBoolean(ack.asks());
      }
      case PartitionMessage.SyncPage sync -> {
        StatesCodec.write(sync.page(), out);
        out.putBoolean(sync.isRest());
      }
      case PartitionMessage.SyncDigest digest -> {
        StatesCodec.write(digest.digest().page(), out);
        writeNumbers(digest.digest().hashes(), out);
      }
      case PartitionMessage.SyncRequest wanted -> writeNumbers(wanted.hashes(), out);
      case PartitionMessage.SyncAck ack -> {
        write(ack.status(), out);
        out.putBoolean(ack.follows());
      }
      case PartitionMessage.Forwarded forwarded -> writeForwarded(forwarded, out);
      case PartitionMessage.Answered answered -> {
        out.putVarint(answered.number());
        OutcomeCodec.write(answered.outcome(), out);
      }
      case PartitionMessage.ReadRequest read -> {
        out.putVarint(read.number());
        out.putList(read.keys(), out::putKey);
      }
      case PartitionMessage.ReadResponse response -> {
        write(response.status(), out);
        out.putVarint(response.number());
        StatesCodec.write(response.put(), out);
      }
      case PartitionMessage.Slice slice -> {
        out.putLong(slice.number());
        out.putVarint(slice.total());
        out.putVarint(slice.begin());
        out.putBytes(slice.bytes());
      }
      case PartitionMessage.SliceAck ack -> {
        out.putLong(ack.number());
        out.putVarint(ack.length());
      }
      case PartitionMessage.WatchRequest watch -> {
        out.putLong(watch.number());
        out.putBytes(watch.prefix());
        out.putLong(watch.position());
      }
      case PartitionMessage.WatchResponse watch -> {
        out.putLong(watch.number());
        out.putBoolean(ChangesCodec.tellsCauses(watch.changes()));
        ChangesCodec.write(watch.changes(), out);
      }
      case PartitionMessage.Compressed compressed -> {
        out.putLong(compressed.retired());
        out.putLong(compressed.leftOut());
        write(compressed.report(), out);
      }
    }
  }

  private static void writeForwarded(PartitionMessage.Forwarded forwarded, ByteWriter out) {
    Request request = forwarded.request();
    out.putVarint(forwarded.number());
    out.putVarint(ACKS.indexOf(request.ack()));
    out.putVarint(CONSISTENCIES.indexOf(request.consistency()));
    out.putDuration(request.timeout());
    OperationCodec.write(request.operation(), out);
  }

  @Override
  protected PartitionMessage read(String name, ByteReader in) throws NotSerializableException {
    String from = in.takeText();
    return switch (name) {
      case REPLICATE ->
          new PartitionMessage.Replicate(from, readStatus(in), StatesCodec.readPut(in));
      case REPLICA_ACK -> new PartitionMessage.ReplicaAck(from, readStatus(in), in.takeBoolean());
      case SYNC_PAGE ->
          new PartitionMessage.SyncPage(from, StatesCodec.readPage(in), in.takeBoolean());
      case SYNC_DIGEST ->
          new PartitionMessage.SyncDigest(
              from, new PageDigest(StatesCodec.readPage(in), readNumbers(in)));
      case SYNC_REQUEST -> new PartitionMessage.SyncRequest(from, readNumbers(in));
      case SYNC_ACK -> new PartitionMessage.SyncAck(from, readStatus(in), in.takeBoolean());
      case FORWARDED -> {
        long number = in.takeVarint();
        Ack ack = in.takeOneOf(ACKS, "an ack");
        Consistency consistency = in.takeOneOf(CONSISTENCIES, "a consistency");
        var timeout = in.takeDuration();
        yield new PartitionMessage.Forwarded(
            from, number, new Request(OperationCodec.read(in), ack, consistency, timeout));
      }
      case ANSWERED -> new PartitionMessage.Answered(from, in.takeVarint(), OutcomeCodec.read(in));
      case READ_REQUEST ->
          new PartitionMessage.ReadRequest(from, in.takeVarint(), in.takeList("keys", in::takeKey));
      case READ_RESPONSE ->
          new PartitionMessage.ReadResponse(
              from, readStatus(in), in.takeVarint(), StatesCodec.readPut(in));
      case SLICE -> {
        long number = in.takeLong();
        int total = takeLength(in);
        int begin = takeLength(in);
        Bytes bytes = in.takeBytes();
        if (bytes.length() > total - begin) {
          throw new MalformedBytesException("a slice is longer than its message");
        }
        yield new PartitionMessage.Slice(from, number, total, begin, bytes);
      }
      case SLICE_ACK -> new PartitionMessage.SliceAck(from, in.takeLong(), takeLength(in));
      case WATCH_REQUEST ->
          new PartitionMessage.WatchRequest(from, in.takeLong(), in.takeBytes(), in.takeLong());
      case WATCH_RESPONSE ->
          new PartitionMessage.WatchResponse(
              from, in.takeLong(), ChangesCodec.read(in, in.takeBoolean()));
      default -> readCompressed(name, from, in);
    };
  }

  private PartitionMessage readCompressed(String name, String from, ByteReader in)
      throws NotSerializableException {
    if (!name.startsWith(COMPRESSED)) {
      throw unknown(name);
    }
    long retired = in.takeLong();
    long leftOut = in.takeLong();
    if (read(name.substring(COMPRESSED.length()), in) instanceof PartitionMessage.Report report) {
      return new PartitionMessage.Compressed(from, retired, leftOut, report);
    }
    throw unknown(name);
  }

  private static int takeLength(ByteReader in) {
    return (int) in.takeUpTo(Integer.MAX_VALUE, "a length");
  }

  /** A message with its name, as slices have it. */
  public static byte[] toBytes(PartitionMessage message) {
    PartitionSerializer serializer = new PartitionSerializer();
    ByteWriter out = new ByteWriter();
    out.putText(serializer.nameOf(message));
    serializer.write(message, out);
    return out.toBytes().array();
  }

  /** Empty if a later version of memdi has written it. */
  public static Optional<PartitionMessage> ofBytes(byte[] message) {
    ByteReader in = new ByteReader(message, 0, message.length);
    try {
      return Optional.of(new PartitionSerializer().read(in.takeText(), in));
    } catch (NotSerializableException e) {
      return Optional.empty();
    }
  }

  private static void write(ReplicaStatus status, ByteWriter out) {
    out.putLong(status.writer());
    out.putInt(status.openHash());
    out.putBoolean(status.complete());
    out.putVarint(status.replicaCount());
    out.putVarint(status.epoch());
    out.putBoolean(status.settled());
    out.putBoolean(status.forDisk());
    DotSetCodec.write(status.versionVector(), out);
    boolean isSame = status.onDisk().equals(status.versionVector());
    out.putBoolean(isSame);
    if (!isSame) {
      DotSetCodec.write(status.onDisk(), out);
    }
    writeNumbers(status.others(), out);
  }

  private static void writeNumbers(List<Long> numbers, ByteWriter out) {
    out.putList(numbers, out::putLong);
  }

  private static List<Long> readNumbers(ByteReader in) {
    return in.takeList("numbers", in::takeLong);
  }

  private static ReplicaStatus readStatus(ByteReader in) {
    long writer = in.takeLong();
    int openHash = in.takeInt();
    boolean complete = in.takeBoolean();
    int replicaCount = (int) in.takeUpTo(Integer.MAX_VALUE, "a number of replicas");
    long epoch = in.takeUpTo(Long.MAX_VALUE, "an epoch");
    boolean settled = in.takeBoolean();
    boolean forDisk = in.takeBoolean();
    DotSet vector = DotSetCodec.read(in);
    DotSet onDisk = in.takeBoolean() ? vector : DotSetCodec.read(in);
    return new ReplicaStatus(
        writer,
        vector,
        openHash,
        complete,
        replicaCount,
        epoch,
        settled,
        onDisk,
        forDisk,
        readNumbers(in));
  }
}
