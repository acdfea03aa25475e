package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Encodes and decodes the messages and the state of two-phase commit. They are stored on disk, so
 * tags never change. A message begins with its tag and its home. Tags from 32 on belong to {@link
 * ReshardingCodec}.
 */
public final class TransactionCodec {
  private static final int BEGIN = 1;
  private static final int LOCK = 2;
  private static final int COMMIT = 3;
  private static final int RELEASE = 4;
  private static final int COMMIT_WITH_EDGE = 5;
  private static final int BLIND_LOCK = 6;
  private static final int PIPELINED_COMMIT = 7;

  private static final int BEGUN = 1;
  private static final int LOCKED = 2;
  private static final int APPLIED = 3;
  private static final int REJECTED = 4;
  private static final int FENCED = 5;
  private static final int UNFINISHED = 6;

  // the flags of an answer
  private static final int PROVISIONAL = 1;
  private static final int POPS = 2;

  private TransactionCodec() {}

  public static Operation.Coordination operation(CommitMessage message) {
    ByteWriter out = ByteWriter.inPieces(256);
    switch (message) {
      case CommitMessage.Begin(int home, long above) -> {
        out.putByte(BEGIN);
        out.putVarint(home);
        out.putVarint(above);
      }
      case CommitMessage.Lock(BatchId id, List<Key> keys, boolean whole, boolean blind) -> {
        out.putByte(blind ? BLIND_LOCK : LOCK);
        putLock(id, keys, whole, out);
      }
      case CommitMessage.Commit commit -> {
        int tag =
            commit.predecessors() > 0
                ? PIPELINED_COMMIT
                : commit.edge() == 0 ? COMMIT : COMMIT_WITH_EDGE;
        out.putByte(tag);
        commit.id().write(out);
        if (tag != COMMIT) {
          out.putLong(commit.edge());
        }
        if (tag == PIPELINED_COMMIT) {
          out.putVarint(commit.predecessors());
        }
        out.putMap(commit.checks(), out::putKey, out::putVarint);
        putEffects(commit.effects(), out);
        putAnswers(commit.answers(), out);
        putAnswers(commit.amended(), out);
      }
      case CommitMessage.Release(BatchId id, Optional<Bytes> effects) -> {
        out.putByte(RELEASE);
        id.write(out);
        out.putOptional(effects, out::putBytes);
      }
    }
    return new Operation.Coordination(out.toBytes());
  }

  public static CommitMessage readMessage(Bytes message) {
    ByteReader in = new ByteReader(message);
    int tag = in.takeByte();
    return switch (tag) {
      case BEGIN -> new CommitMessage.Begin(in.takeShard(), in.takeVarint());
      case LOCK, BLIND_LOCK ->
          new CommitMessage.Lock(
              BatchId.read(in), takeKeys(in), in.takeBoolean(), tag == BLIND_LOCK);
      case COMMIT, COMMIT_WITH_EDGE, PIPELINED_COMMIT -> {
        BatchId id = BatchId.read(in);
        long edge = tag == COMMIT ? 0 : in.takeLong();
        int predecessors =
            tag == PIPELINED_COMMIT ? (int) in.takeUpTo(Integer.MAX_VALUE, "predecessors") : 0;
        yield new CommitMessage.Commit(
            id,
            takeChecks(in),
            takeEffects(in),
            takeAnswers(in),
            takeAnswers(in),
            edge,
            predecessors);
      }
      case RELEASE -> new CommitMessage.Release(BatchId.read(in), in.takeOptional(in::takeBytes));
      default -> throw new MalformedBytesException("unknown tag of a coordinator's message " + tag);
    };
  }

  /** Whether a commit or a release retires its shard. Reads only the start of the message. */
  public static boolean isRetirement(ByteReader message) {
    int tag = message.takeByte();
    if (tag != COMMIT && tag != RELEASE) {
      return false;
    }
    var _ = BatchId.read(message);
    // A retirement has no checks, and effects for all shards.
    boolean hasEffects =
        tag == RELEASE
            ? message.takeBoolean()
            : message.takeCount("checks") == 0
                && message.takeCount("shards") > 0
                && message.takeShard() == 0;
    return hasEffects && ShardEffects.isRetirement(message.takeReader());
  }

  public static boolean isRelease(Bytes message) {
    return message.at(0) == RELEASE;
  }

  /** The {@link CommitMessage.Commit#edge} of a commit; 0 for other messages. */
  public static long edgeOf(Bytes message) {
    ByteReader in = new ByteReader(message);
    int tag = in.takeByte();
    if (tag != COMMIT_WITH_EDGE && tag != PIPELINED_COMMIT) {
      return 0;
    }
    var _ = BatchId.read(in);
    return in.takeLong();
  }

  static int homeOf(Bytes message) {
    return new ByteReader(message.array(), 1, message.length() - 1).takeShard();
  }

  public static Result result(CommitReply reply) {
    ByteWriter out = new ByteWriter();
    switch (reply) {
      case CommitReply.Begun(
              long epoch,
              Optional<CommitDecision> last,
              Freeze freeze,
              Optional<ShardGeneration> successor) -> {
        out.putByte(BEGUN);
        out.putVarint(epoch);
        out.putOptional(last, decision -> putDecision(decision, out));
        if (!freeze.equals(Freeze.NONE) || successor.isPresent()) {
          freeze.write(out);
        }
        successor.ifPresent(generation -> ReshardingCodec.write(generation, out));
      }
      case CommitReply.Locked locked -> {
        out.putByte(LOCKED);
        out.putVarint(locked.index());
        out.putSigned(locked.shardTime());
        out.putText(locked.room().name());
        out.putList(locked.revisions(), out::putVarint);
      }
      case CommitReply.Applied(long index) -> out.tag(APPLIED).putVarint(index);
      case CommitReply.Rejected(List<BatchAnswer> settled) -> {
        out.putByte(REJECTED);
        putAnswers(settled, out);
      }
      case CommitReply.Unfinished _ -> out.putByte(UNFINISHED);
      case CommitReply.Fenced(long epoch) -> out.tag(FENCED).putVarint(epoch);
    }
    return new Result.Replied(ReplyValue.bulk(out.toBytes()));
  }

  public static CommitReply readReply(Bytes reply) {
    ByteReader in = new ByteReader(reply);
    int tag = in.takeByte();
    return switch (tag) {
      case BEGUN ->
          new CommitReply.Begun(
              in.takeVarint(),
              in.takeOptional(() -> takeDecision(in)),
              in.remaining() == 0 ? Freeze.NONE : Freeze.read(in),
              in.remaining() == 0
                  ? Optional.empty()
                  : Optional.of(ReshardingCodec.readGeneration(in)));
      case LOCKED ->
          new CommitReply.Locked(
              in.takeVarint(),
              in.takeSigned(),
              takeRoom(in),
              in.takeList("revisions", in::takeVarint));
      case APPLIED -> new CommitReply.Applied(in.takeVarint());
      case REJECTED -> new CommitReply.Rejected(takeAnswers(in));
      case UNFINISHED -> new CommitReply.Unfinished();
      case FENCED -> new CommitReply.Fenced(in.takeVarint());
      default -> throw new MalformedBytesException("unknown tag of a shard's reply " + tag);
    };
  }

  /** The caller must record whether the state has predecessors, for {@link #readState}. */
  public static void write(ParticipantState state, ByteWriter out) {
    out.putVarint(state.epoch());
    out.putOptional(state.lock(), lock -> putLock(lock.id(), lock.keys(), lock.isWhole(), out));
    out.putList(state.finished().values(), id -> id.write(out));
    out.putOptional(state.decision(), decision -> putDecision(decision, out));
    out.putOptional(
        state.released(),
        released -> {
          released.id().write(out);
          out.putVarint(released.index());
        });
    if (!state.predecessors().isEmpty()) {
      out.putList(state.predecessors(), out::putVarint);
    }
  }

  public static ParticipantState readState(ByteReader in, boolean hasPredecessors) {
    long epoch = in.takeVarint();
    Optional<ShardLock> lock =
        in.takeOptional(() -> new ShardLock(BatchId.read(in), takeKeys(in), in.takeBoolean()));
    SortedMap<Integer, BatchId> finished = new TreeMap<>();
    in.takeList("batches", () -> BatchId.read(in)).forEach(id -> finished.put(id.home(), id));
    return new ParticipantState(
        epoch,
        lock,
        finished,
        in.takeOptional(() -> takeDecision(in)),
        in.takeOptional(() -> new ParticipantState.Released(BatchId.read(in), in.takeVarint())),
        hasPredecessors ? in.takeList("predecessors", in::takeVarint) : List.of());
  }

  private static void putLock(BatchId id, Collection<Key> keys, boolean whole, ByteWriter out) {
    id.write(out);
    out.putList(keys, out::putKey);
    out.putBoolean(whole);
  }

  private static WriteBounds.Room takeRoom(ByteReader in) {
    String name = in.takeText();
    return Stream.of(WriteBounds.Room.values())
        .filter(room -> room.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new MalformedBytesException("unknown capacity state " + name));
  }

  private static List<Key> takeKeys(ByteReader in) {
    return in.takeList("keys", in::takeKey);
  }

  private static Map<Key, Long> takeChecks(ByteReader in) {
    return in.takeMap("checks", new LinkedHashMap<>(), in::takeKey, in::takeVarint);
  }

  private static void putDecision(CommitDecision decision, ByteWriter out) {
    decision.id().write(out);
    out.putVarint(decision.index());
    putEffects(decision.effects(), out);
    putAnswers(decision.provisional(), out);
  }

  private static CommitDecision takeDecision(ByteReader in) {
    return new CommitDecision(BatchId.read(in), in.takeVarint(), takeEffects(in), takeAnswers(in));
  }

  private static void putEffects(SortedMap<Integer, Bytes> effects, ByteWriter out) {
    out.putMap(effects, shard -> out.putVarint(shard), out::putBytes);
  }

  private static SortedMap<Integer, Bytes> takeEffects(ByteReader in) {
    return in.takeMap("shards", new TreeMap<>(), in::takeShard, in::takeBytes);
  }

  private static void putAnswers(List<BatchAnswer> answers, ByteWriter out) {
    out.putList(
        answers,
        answer -> {
          out.putLong(answer.incarnation());
          out.putSigned(answer.sequence());
          out.putSigned(answer.sequence() - answer.floor());
          OutcomeCodec.write(answer.outcome(), out);
          out.putByte(
              (answer.provisional() ? PROVISIONAL : 0) | (answer.pops().isEmpty() ? 0 : POPS));
          if (!answer.pops().isEmpty()) {
            out.putList(
                answer.pops(),
                pop -> {
                  out.putVarint(pop.step());
                  OperationCodec.writeCall(pop.call(), out);
                });
          }
        });
  }

  private static List<BatchAnswer> takeAnswers(ByteReader in) {
    return in.takeList(
        "answers",
        () -> {
          long incarnation = in.takeLong();
          long sequence = in.takeSigned();
          long floor = sequence - in.takeSigned();
          Outcome outcome = OutcomeCodec.read(in);
          long flags = in.takeUpTo(PROVISIONAL | POPS, "the flags of an answer");
          List<BatchAnswer.Pop> pops =
              (flags & POPS) == 0 ? List.of() : in.takeList("pops", () -> takePop(in));
          return new BatchAnswer(
              incarnation, floor, sequence, outcome, (flags & PROVISIONAL) != 0, pops);
        });
  }

  private static BatchAnswer.Pop takePop(ByteReader in) {
    return new BatchAnswer.Pop(
        (int) in.takeUpTo(Integer.MAX_VALUE, "a step"), OperationCodec.readCall(in));
  }
}
