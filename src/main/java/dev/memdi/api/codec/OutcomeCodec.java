package dev.memdi.api.codec;

import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Answers.Answer;
import dev.memdi.api.Answers.Progress;
import dev.memdi.api.Assurance;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes outcomes, as a tag and fields, and {@link Answers}. */
public final class OutcomeCodec {
  private static final int DONE = 1;
  private static final int REFUSED = 2;
  private static final int UNKNOWN = 3;

  private static final int ACKNOWLEDGED_LEADER = 1;
  private static final int ACKNOWLEDGED_QUORUM = 2;
  private static final int ACKNOWLEDGED_DISK = 3;
  private static final int LINEARIZABLE = 4;
  private static final int STALE = 5;
  private static final int ACKNOWLEDGED_ONE = 6;
  private static final int ACKNOWLEDGED_ALL = 7;
  private static final int REPLICAS = 8;
  private static final int COPIES = 9;

  // The forms of progress: no operation has the number 0. QUEUE is a message without any answer.
  private static final Answer LOCK = new Answer(0, new Outcome.Unknown("locked"));
  private static final Answer LONG_COMMAND = new Answer(0, new Outcome.Unknown("busy"));

  private OutcomeCodec() {}

  public static void write(Outcome outcome, ByteWriter out) {
    switch (outcome) {
      case Outcome.Done(Result result, Assurance assurance) -> {
        out.putByte(DONE);
        ResultCodec.write(result, out);
        putAssurance(assurance, out);
      }
      case Outcome.Refused(Refusal refusal) -> {
        out.putByte(REFUSED);
        RefusalCodec.write(refusal, out);
      }
      case Outcome.Unknown(String why) -> out.tag(UNKNOWN).putText(why);
    }
  }

  public static Outcome read(ByteReader in) {
    int tag = in.takeByte();
    return switch (tag) {
      case DONE -> new Outcome.Done(ResultCodec.read(in), takeAssurance(in));
      case REFUSED -> new Outcome.Refused(RefusalCodec.read(in));
      case UNKNOWN -> new Outcome.Unknown(in.takeText());
      default -> throw new MalformedBytesException("unknown outcome tag " + tag);
    };
  }

  public static void writeAnswers(Answers answers, ByteWriter out) {
    List<Answer> all = answers.answers();
    if (answers.progress() != null && answers.progress() != Progress.QUEUE) {
      all = new ArrayList<>(all);
      all.add(answers.progress() == Progress.LOCK ? LOCK : LONG_COMMAND);
    }
    out.putVarint(answers.shard());
    out.putVarint(all.size());
    long previous = 0;
    for (Answer answer : all) {
      out.putSigned(answer.sequence() - previous);
      write(answer.outcome(), out);
      previous = answer.sequence();
    }
  }

  public static Answers readAnswers(ByteReader in) {
    int shard = (int) in.takeUpTo(Integer.MAX_VALUE, "a shard");
    int count = in.takeCount("answers");
    List<Answer> answers = new ArrayList<>(count);
    Progress progress = count == 0 ? Progress.QUEUE : null;
    long sequence = 0;
    for (int i = 0; i < count; i++) {
      sequence += in.takeSigned();
      var answer = new Answer(sequence, read(in));
      if (sequence == 0 && (answer.equals(LOCK) || answer.equals(LONG_COMMAND))) {
        progress = answer.equals(LOCK) ? Progress.LOCK : Progress.LONG_COMMAND;
      } else {
        answers.add(answer);
      }
    }
    return new Answers(shard, answers, progress);
  }

  public static void writeSlowSteps(Answers report, ByteWriter out) {
    out.putVarint(report.shard());
    out.putList(
        report.slowSteps(),
        step -> {
          out.putSigned(step.sequence());
          out.putVarint(step.position());
          out.putSigned(step.nanos());
        });
  }

  public static Answers readSlowSteps(ByteReader in) {
    int shard = (int) in.takeUpTo(Integer.MAX_VALUE, "a shard");
    return Answers.ofSlowSteps(
        shard,
        in.takeList(
            "slow steps",
            () ->
                new Answers.SlowStep(
                    in.takeSigned(),
                    (int) in.takeUpTo(Integer.MAX_VALUE, "a position"),
                    in.takeSigned())));
  }

  private static void putAssurance(Assurance assurance, ByteWriter out) {
    switch (assurance) {
      case Assurance.Acknowledged(Ack reached) -> out.putByte(tagOf(reached));
      case Assurance.Linearizable() -> out.putByte(LINEARIZABLE);
      case Assurance.Stale(Duration staleness) -> out.tag(STALE).putDuration(staleness);
      case Assurance.Replicas(int asked, int all) -> {
        out.putByte(REPLICAS);
        out.putVarint(asked);
        out.putVarint(all);
      }
      case Assurance.Copies(Ack reached, int have, int all) -> {
        out.putByte(COPIES);
        out.putByte(tagOf(reached));
        out.putVarint(have);
        out.putVarint(all);
      }
    }
  }

  private static Assurance takeAssurance(ByteReader in) {
    int tag = in.takeByte();
    return switch (tag) {
      case ACKNOWLEDGED_LEADER -> new Assurance.Acknowledged(Ack.LEADER);
      case ACKNOWLEDGED_QUORUM -> new Assurance.Acknowledged(Ack.QUORUM);
      case ACKNOWLEDGED_DISK -> new Assurance.Acknowledged(Ack.DISK);
      case ACKNOWLEDGED_ONE -> new Assurance.Acknowledged(Ack.ONE);
      case ACKNOWLEDGED_ALL -> new Assurance.Acknowledged(Ack.ALL);
      case LINEARIZABLE -> new Assurance.Linearizable();
      case STALE -> new Assurance.Stale(in.takeDuration());
      case REPLICAS -> new Assurance.Replicas(takeReplicas(in), takeReplicas(in));
      case COPIES -> new Assurance.Copies(takeAck(in), takeReplicas(in), takeReplicas(in));
      default -> throw new MalformedBytesException("unknown assurance tag " + tag);
    };
  }

  private static int takeReplicas(ByteReader in) {
    return (int) in.takeUpTo(Integer.MAX_VALUE, "a number of replicas");
  }

  static int tagOf(Ack ack) {
    return switch (ack) {
      case LEADER -> ACKNOWLEDGED_LEADER;
      case QUORUM -> ACKNOWLEDGED_QUORUM;
      case DISK -> ACKNOWLEDGED_DISK;
      case ONE -> ACKNOWLEDGED_ONE;
      case ALL -> ACKNOWLEDGED_ALL;
    };
  }

  static Ack takeAck(ByteReader in) {
    int tag = in.takeByte();
    return switch (tag) {
      case ACKNOWLEDGED_LEADER -> Ack.LEADER;
      case ACKNOWLEDGED_QUORUM -> Ack.QUORUM;
      case ACKNOWLEDGED_DISK -> Ack.DISK;
      case ACKNOWLEDGED_ONE -> Ack.ONE;
      case ACKNOWLEDGED_ALL -> Ack.ALL;
      default -> throw new MalformedBytesException("unknown ack tag " + tag);
    };
  }
}
