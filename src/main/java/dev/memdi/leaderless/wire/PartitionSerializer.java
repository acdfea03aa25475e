package dev.memdi.leaderless.wire;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import dev.memdi.leaderless.PartitionMessage;
import dev.memdi.leaderless.core.replication.PageOutline;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.version.DotSet;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Serializes {@link PartitionMessage} messages. Registered in {@code reference.conf}. */
public final class PartitionSerializer extends ActorMessageSerializer<PartitionMessage> {
  /** Every node knows this number: it must never change. */
  public static final int IDENTIFIER = 4114;

  private static final String STATES = "s1";
  private static final String HAVE = "h1";
  private static final String COMPARE = "c1";
  private static final String OUTLINE = "o1";
  private static final String WANTED = "w1";
  private static final String PAGE_TAKEN = "t1";
  private static final String FORWARDED = "f1";
  private static final String ANSWERED = "a1";
  private static final String LOOK = "l1";
  private static final String SEEN = "e1";
  private static final String SLICE = "p1";
  private static final String SLICE_TAKEN = "q1";

  /** Before the name of a message whose clocks are short. */
  private static final String BRIEF = "b";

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
      case PartitionMessage.States states -> STATES;
      case PartitionMessage.ReplicaAck have -> HAVE;
      case PartitionMessage.Compare compare -> COMPARE;
      case PartitionMessage.Outline outline -> OUTLINE;
      case PartitionMessage.Wanted wanted -> WANTED;
      case PartitionMessage.PageTaken taken -> PAGE_TAKEN;
      case PartitionMessage.Forwarded forwarded -> FORWARDED;
      case PartitionMessage.Answered answered -> ANSWERED;
      case PartitionMessage.ReadRequest look -> LOOK;
      case PartitionMessage.ReadResponse seen -> SEEN;
      case PartitionMessage.Slice slice -> SLICE;
      case PartitionMessage.SliceTaken taken -> SLICE_TAKEN;
      case PartitionMessage.Brief brief -> BRIEF + nameOf(brief.report());
    };
  }

  @Override
  protected void write(PartitionMessage message, ByteWriter out) {
    out.putText(message.from());
    switch (message) {
      case PartitionMessage.States states -> {
        write(states.heard(), out);
        StatesCodec.write(states.put(), out);
      }
      case PartitionMessage.ReplicaAck have -> {
        write(have.heard(), out);
        out.putBoolean(have.asks());
      }
      case PartitionMessage.Compare compare -> {
        StatesCodec.write(compare.page(), out);
        out.putBoolean(compare.isRest());
      }
      case PartitionMessage.Outline outline -> {
        StatesCodec.write(outline.outline().page(), out);
        writeNumbers(outline.outline().hashes(), out);
      }
      case PartitionMessage.Wanted wanted -> writeNumbers(wanted.hashes(), out);
      case PartitionMessage.PageTaken taken -> {
        write(taken.heard(), out);
        out.putBoolean(taken.follows());
      }
      case PartitionMessage.Forwarded forwarded -> {
        Request request = forwarded.request();
        out.putVarint(forwarded.number());
        out.putVarint(ACKS.indexOf(request.ack()));
        out.putVarint(CONSISTENCIES.indexOf(request.consistency()));
        out.putDuration(request.timeout());
        OperationCodec.write(request.operation(), out);
      }
      case PartitionMessage.Answered answered -> {
        out.putVarint(answered.number());
        OutcomeCodec.write(answered.outcome(), out);
      }
      case PartitionMessage.ReadRequest look -> {
        out.putVarint(look.number());
        out.putVarint(look.keys().size());
        look.keys().forEach(key -> out.putBytes(key.bytes()));
      }
      case PartitionMessage.ReadResponse seen -> {
        write(seen.heard(), out);
        out.putVarint(seen.number());
        StatesCodec.write(seen.put(), out);
      }
      case PartitionMessage.Slice slice -> {
        out.putLong(slice.number());
        out.putVarint(slice.total());
        out.putVarint(slice.begin());
        out.putBytes(slice.bytes());
      }
      case PartitionMessage.SliceTaken taken -> {
        out.putLong(taken.number());
        out.putVarint(taken.length());
      }
      case PartitionMessage.Brief brief -> {
        out.putLong(brief.past());
        out.putLong(brief.leftOut());
        write(brief.report(), out);
      }
    }
  }

  @Override
  protected PartitionMessage read(String name, ByteReader in) throws NotSerializableException {
    String from = in.takeText();
    return switch (name) {
      case STATES -> new PartitionMessage.States(from, readHeard(in), StatesCodec.readPut(in));
      case HAVE -> new PartitionMessage.ReplicaAck(from, readHeard(in), in.takeBoolean());
      case COMPARE ->
          new PartitionMessage.Compare(from, StatesCodec.readPage(in), in.takeBoolean());
      case OUTLINE ->
          new PartitionMessage.Outline(
              from, new PageOutline(StatesCodec.readPage(in), readNumbers(in)));
      case WANTED -> new PartitionMessage.Wanted(from, readNumbers(in));
      case PAGE_TAKEN -> new PartitionMessage.PageTaken(from, readHeard(in), in.takeBoolean());
      case FORWARDED -> {
        long number = in.takeVarint();
        Ack ack = ACKS.get((int) in.takeUpTo(ACKS.size() - 1, "an ack"));
        Consistency consistency =
            CONSISTENCIES.get((int) in.takeUpTo(CONSISTENCIES.size() - 1, "a consistency"));
        var timeout = in.takeDuration();
        yield new PartitionMessage.Forwarded(
            from, number, new Request(OperationCodec.read(in), ack, consistency, timeout));
      }
      case ANSWERED -> new PartitionMessage.Answered(from, in.takeVarint(), OutcomeCodec.read(in));
      case LOOK -> new PartitionMessage.ReadRequest(from, in.takeVarint(), readKeys(in));
      case SEEN ->
          new PartitionMessage.ReadResponse(
              from, readHeard(in), in.takeVarint(), StatesCodec.readPut(in));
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
      case SLICE_TAKEN -> new PartitionMessage.SliceTaken(from, in.takeLong(), takeLength(in));
      default -> readBrief(name, from, in);
    };
  }

  private PartitionMessage readBrief(String name, String from, ByteReader in)
      throws NotSerializableException {
    if (!name.startsWith(BRIEF)) {
      throw unknown(name);
    }
    long past = in.takeLong();
    long leftOut = in.takeLong();
    if (read(name.substring(BRIEF.length()), in) instanceof PartitionMessage.Report report) {
      return new PartitionMessage.Brief(from, past, leftOut, report);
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

  private static List<Key> readKeys(ByteReader in) {
    int count = in.takeCount("keys");
    List<Key> keys = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      keys.add(new Key(in.takeBytes()));
    }
    return keys;
  }

  private static void write(ReplicaStatus heard, ByteWriter out) {
    out.putLong(heard.writer());
    out.putInt(heard.openHash());
    out.putBoolean(heard.complete());
    out.putVarint(heard.copies());
    out.putVarint(heard.epoch());
    out.putBoolean(heard.settled());
    out.putBoolean(heard.forDisk());
    DotSetCodec.write(heard.clock(), out);
    boolean isSame = heard.onDisk().equals(heard.clock());
    out.putBoolean(isSame);
    if (!isSame) {
      DotSetCodec.write(heard.onDisk(), out);
    }
    writeNumbers(heard.others(), out);
  }

  private static void writeNumbers(List<Long> numbers, ByteWriter out) {
    out.putVarint(numbers.size());
    numbers.forEach(out::putLong);
  }

  private static List<Long> readNumbers(ByteReader in) {
    List<Long> numbers = new ArrayList<>();
    for (int left = in.takeCount("numbers"); left > 0; left--) {
      numbers.add(in.takeLong());
    }
    return numbers;
  }

  private static ReplicaStatus readHeard(ByteReader in) {
    long writer = in.takeLong();
    int openHash = in.takeInt();
    boolean complete = in.takeBoolean();
    int copies = (int) in.takeUpTo(Integer.MAX_VALUE, "a number of replicas");
    long epoch = in.takeUpTo(Long.MAX_VALUE, "an epoch");
    boolean settled = in.takeBoolean();
    boolean forDisk = in.takeBoolean();
    DotSet clock = DotSetCodec.read(in);
    DotSet onDisk = in.takeBoolean() ? clock : DotSetCodec.read(in);
    return new ReplicaStatus(
        writer,
        clock,
        openHash,
        complete,
        copies,
        epoch,
        settled,
        onDisk,
        forDisk,
        readNumbers(in));
  }
}
