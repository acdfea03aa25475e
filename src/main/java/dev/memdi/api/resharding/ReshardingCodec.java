package dev.memdi.api.resharding;

import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes and decodes the messages and the state of resharding. They are stored, so tags never
 * change.
 */
public final class ReshardingCodec {
  // The lower tags of an Operation.Coordination belong to two-phase commit.
  private static final int BEGIN_LOADING = 32;
  private static final int LOAD = 33;
  private static final int OPEN = 34;
  private static final int CANCEL = 35;
  private static final int CLOSE_SESSIONS = 36;
  private static final int COMMIT_TIME = 37;

  /**
   * A fetch that asks for no rows begins with 0. The lower tags after that belong to coordinators.
   */
  static final Bytes STATUS_QUERY = Bytes.wrap(new byte[] {0, 32});

  private static final List<ShardLifecycle.Phase> PHASES = List.of(ShardLifecycle.Phase.values());

  private ReshardingCodec() {}

  /** Whether the bytes of an {@link Operation.Coordination} are a {@link ReshardingMessage}. */
  public static boolean isMessage(Bytes message) {
    return !message.isEmpty() && message.at(0) >= BEGIN_LOADING;
  }

  static Operation.Coordination operation(ReshardingMessage message) {
    ByteWriter out = ByteWriter.inPieces(64);
    switch (message) {
      case ReshardingMessage.BeginLoading() -> out.putByte(BEGIN_LOADING);
      case ReshardingMessage.Load(int source, long number, Bytes rows) -> {
        out.putByte(LOAD);
        out.putVarint(source);
        out.putVarint(number);
        out.putBytes(rows);
      }
      case ReshardingMessage.Open() -> out.putByte(OPEN);
      case ReshardingMessage.Cancel(ShardGeneration successor) -> {
        out.putByte(CANCEL);
        write(successor, out);
      }
      case ReshardingMessage.CloseSessions(List<Long> sessions) ->
          out.tag(CLOSE_SESSIONS).putList(sessions, out::putLong);
      case ReshardingMessage.CommitTime() -> out.putByte(COMMIT_TIME);
    }
    return new Operation.Coordination(out.toBytes());
  }

  public static ReshardingMessage readMessage(Bytes message) {
    ByteReader in = new ByteReader(message);
    int tag = in.takeByte();
    return switch (tag) {
      case BEGIN_LOADING -> new ReshardingMessage.BeginLoading();
      case LOAD -> new ReshardingMessage.Load(in.takeShard(), in.takeVarint(), in.takeBytes());
      case OPEN -> new ReshardingMessage.Open();
      case CANCEL -> new ReshardingMessage.Cancel(readGeneration(in));
      case CLOSE_SESSIONS ->
          new ReshardingMessage.CloseSessions(in.takeList("sessions", in::takeLong));
      case COMMIT_TIME -> new ReshardingMessage.CommitTime();
      default -> throw new MalformedBytesException("unknown tag of a resharding message " + tag);
    };
  }

  public static void write(ShardGeneration generation, ByteWriter out) {
    out.putVarint(generation.first());
    out.putVarint(generation.shards());
  }

  public static ShardGeneration readGeneration(ByteReader in) {
    int first = in.takeShard();
    int shards = (int) in.takeUpTo(Keyspaces.MOST_SHARDS, "a number of shards");
    if (shards == 0) {
      throw new MalformedBytesException("a generation without shards");
    }
    return new ShardGeneration(first, shards);
  }

  public static void write(ShardLifecycle lifecycle, ByteWriter out) {
    out.putByte(PHASES.indexOf(lifecycle.phase()));
    lifecycle.successor().ifPresent(successor -> write(successor, out));
    out.putOptional(lifecycle.cancelled(), cancelled -> write(cancelled, out));
    out.putVarint(lifecycle.openedAt());
    out.putMap(lifecycle.loads(), source -> out.putVarint(source), out::putVarint);
  }

  public static ShardLifecycle readLifecycle(ByteReader in) {
    ShardLifecycle.Phase phase = in.takeOneOf(PHASES, "a phase");
    Optional<ShardGeneration> successor =
        phase == ShardLifecycle.Phase.RETIRED ? Optional.of(readGeneration(in)) : Optional.empty();
    Optional<ShardGeneration> cancelled = in.takeOptional(() -> readGeneration(in));
    long openedAt = in.takeVarint();
    SortedMap<Integer, Long> loads =
        in.takeMap("sources", new TreeMap<>(), in::takeShard, in::takeVarint);
    return new ShardLifecycle(phase, successor, cancelled, openedAt, loads);
  }

  static Bytes toBytes(ShardStatus status) {
    ByteWriter out = new ByteWriter();
    write(status.lifecycle(), out);
    out.putVarint(status.appliedIndex());
    out.putSigned(status.shardTime());
    out.putMap(status.marks().open(), out::putLong, out::putSigned);
    out.putList(status.marks().closed(), out::putLong);
    out.putVarint(status.unconfirmedPops());
    return out.toBytes();
  }

  static ShardStatus readStatus(Bytes status) {
    ByteReader in = new ByteReader(status);
    return new ShardStatus(
        readLifecycle(in),
        in.takeVarint(),
        in.takeSigned(),
        takeMarks(in),
        (int) in.takeUpTo(Integer.MAX_VALUE, "a number of pops"));
  }

  private static SessionMarks takeMarks(ByteReader in) {
    SortedMap<Long, Long> open =
        in.takeMap("sessions", new TreeMap<>(), in::takeLong, in::takeSigned);
    return new SessionMarks(open, new TreeSet<>(in.takeList("sessions", in::takeLong)));
  }
}
