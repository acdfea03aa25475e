package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Operation.Append;
import dev.memdi.api.Operation.Batch;
import dev.memdi.api.Operation.Change;
import dev.memdi.api.Operation.Check;
import dev.memdi.api.Operation.Delete;
import dev.memdi.api.Operation.Increment;
import dev.memdi.api.Operation.SetMany;
import dev.memdi.api.Operation.Steps;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes operations as a tag and fields. Writes are stored on disk, so their tags must
 * never change their meaning.
 */
public final class OperationCodec {
  private static final int SET = 1;
  private static final int DELETE = 2;
  private static final int INCREMENT = 3;
  private static final int APPEND = 4;
  private static final int SET_MANY = 5;
  private static final int BATCH = 6;
  private static final int STEPS = 7;
  static final int EXEC = 8;
  static final int COORDINATION = 9;
  private static final int SET_RUN = 10;
  static final int OMITTED = 11; // only in bursts

  private OperationCodec() {}

  public static void write(Operation operation, ByteWriter out) {
    switch (operation) {
      case Operation.Write write -> writeWrite(write, out);
      case Operation.Read read -> ReadCodec.write(read, out);
    }
  }

  public static Operation read(ByteReader in) {
    int tag = in.takeByte();
    return tag < ReadCodec.FIRST_TAG ? takeWrite(tag, in) : ReadCodec.read(tag, in);
  }

  public static Operation.Write readWrite(ByteReader in) {
    return takeWrite(in.takeByte(), in);
  }

  public static Operation.Read readRead(ByteReader in) {
    return ReadCodec.read(in.takeByte(), in);
  }

  public static void writeWrite(Operation.Write write, ByteWriter out) {
    switch (write) {
      case Change change -> writeChange(change, out);
      case SetMany many -> {
        out.putByte(SET_MANY);
        out.putVarint(many.sets().size());
        for (Operation.Set set : many.sets()) {
          SetCodec.write(set, out);
        }
      }
      case SetRun run -> out.tag(SET_RUN).putBytes(run.bytes());
      case Batch batch -> {
        out.putByte(BATCH);
        putBatch(batch, out);
      }
      case Steps steps -> {
        out.putByte(STEPS);
        putSteps(steps, out);
      }
      case Operation.Exec(Steps steps, boolean needsRevisions) -> {
        out.putByte(EXEC);
        putSteps(steps, out);
        out.putBoolean(needsRevisions);
      }
      case Operation.Coordination(Bytes message) -> out.tag(COORDINATION).putBytes(message);
    }
  }

  private static void putSteps(Steps steps, ByteWriter out) {
    putChecks(steps.checks(), out);
    out.putVarint(steps.steps().size());
    for (Step step : steps.steps()) {
      StepCodec.write(step, out);
    }
  }

  public static void writeRead(Operation.Read read, ByteWriter out) {
    ReadCodec.write(read, out);
  }

  public static void writeCall(CommandCall call, ByteWriter out) {
    CallCodec.write(call, out);
  }

  public static CommandCall readCall(ByteReader in) {
    return CallCodec.read(in);
  }

  static void putBatch(Batch batch, ByteWriter out) {
    putChecks(batch.checks(), out);
    out.putVarint(batch.changes().size());
    for (Change change : batch.changes()) {
      writeChange(change, out);
    }
  }

  private static void putChecks(List<Check> checks, ByteWriter out) {
    out.putVarint(checks.size());
    for (Check check : checks) {
      out.putKey(check.key());
      ConditionCodec.write(check.condition(), out);
    }
  }

  static void writeChange(Change change, ByteWriter out) {
    switch (change) {
      case Operation.Set set -> {
        out.putByte(SET);
        SetCodec.write(set, out);
      }
      case Delete(Key key, Condition condition) -> {
        out.putByte(DELETE);
        out.putKey(key);
        ConditionCodec.write(condition, out);
      }
      case Increment(Key key, long delta) -> {
        out.putByte(INCREMENT);
        out.putKey(key);
        out.putSigned(delta);
      }
      case Append(Key key, Bytes suffix) -> {
        out.putByte(APPEND);
        out.putKey(key);
        out.putBytes(suffix);
      }
    }
  }

  static Operation.Write takeWrite(int tag, ByteReader in) {
    return switch (tag) {
      case SET_MANY -> new SetMany(in.takeList("sets", () -> SetCodec.read(in)));
      case SET_RUN -> in.takeRun();
      case BATCH -> takeBatch(in);
      case STEPS -> takeSteps(in);
      case EXEC -> new Operation.Exec(takeSteps(in), in.takeBoolean());
      case COORDINATION -> new Operation.Coordination(in.takeBytes());
      default -> takeChange(tag, in);
    };
  }

  private static Steps takeSteps(ByteReader in) {
    List<Check> checks = takeChecks(in);
    int count = in.takeCount("steps");
    List<Step> steps = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      steps.add(StepCodec.read(in, i == 0 ? null : steps.getLast()));
    }
    return new Steps(checks, steps);
  }

  static Batch takeBatch(ByteReader in) {
    return new Batch(takeChecks(in), in.takeList("changes", () -> takeChange(in.takeByte(), in)));
  }

  private static List<Check> takeChecks(ByteReader in) {
    int count = in.takeCount("checks");
    List<Check> checks = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      checks.add(new Check(in.takeKey(), ConditionCodec.read(in)));
    }
    return checks;
  }

  static Change takeChange(int tag, ByteReader in) {
    return switch (tag) {
      case SET -> SetCodec.read(in);
      case DELETE -> new Delete(in.takeKey(), ConditionCodec.read(in));
      case INCREMENT -> new Increment(in.takeKey(), in.takeSigned());
      case APPEND -> new Append(in.takeKey(), in.takeBytes());
      default -> throw new MalformedBytesException("unknown write tag " + tag);
    };
  }
}
