package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.Step.When;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes steps as a tag and fields. Steps are stored on disk, so the tags of steps and
 * of {@link Step.When} must never change their meaning.
 */
final class StepCodec {
  private static final int LOOK = 1;
  private static final int PEEK = 2;
  private static final int MAKE = 3;
  private static final int TOGETHER = 4;
  private static final int RETIME = 5;
  private static final int SPLICE = 6;
  private static final int ADD_DECIMAL = 7;
  private static final int COPY = 8;
  private static final int INSPECT = 9;
  private static final int ALTER = 10;
  private static final int ON_STRINGS = 11;
  private static final int AS_OF = 12;
  private static final int CALL = 13;
  private static final int SCRIPT = 14;

  /** The position is the tag, so append only. */
  private static final List<When> WHENS =
      List.of(When.ALWAYS, When.NONE, When.SOME, When.LATER, When.EARLIER, When.SOME_EARLIER);

  private StepCodec() {}

  static void write(Step step, ByteWriter out) {
    switch (step) {
      case Step.Look(Key key) -> out.tag(LOOK).putKey(key);
      case Step.Peek(Key key) -> out.tag(PEEK).putKey(key);
      case Step.Make(Operation.Change change) -> {
        out.putByte(MAKE);
        OperationCodec.writeChange(change, out);
      }
      case Step.Together(Operation.Batch batch) -> {
        out.putByte(TOGETHER);
        OperationCodec.putBatch(batch, out);
      }
      case Step.Retime retime -> putRetime(retime, out);
      case Step.Splice(Key key, long offset, Bytes bytes) -> {
        out.putByte(SPLICE);
        out.putKey(key);
        out.putSigned(offset);
        out.putBytes(bytes);
      }
      case Step.AddDecimal(Key key, BigDecimal delta) -> {
        out.putByte(ADD_DECIMAL);
        out.putKey(key);
        putDecimal(delta, out);
      }
      case Step.Copy(Key from, Key to, boolean move, boolean replace) -> {
        out.putByte(COPY);
        out.putKey(from);
        out.putKey(to);
        out.putBoolean(move);
        out.putBoolean(replace);
      }
      case Step.Inspect(Operation.Elements read) -> {
        out.putByte(INSPECT);
        ReadCodec.putElements(read, out);
      }
      case Step.Alter(Key key, CollectionType type, ElementEdit edit) -> {
        out.putByte(ALTER);
        out.putKey(key);
        ElementCodec.putType(type, out);
        ElementCodec.writeEdit(edit, out);
      }
      case Step.Call(CommandCall call, boolean writes) -> {
        out.putByte(CALL);
        CallCodec.write(call, out);
        out.putBoolean(writes);
      }
      case Step.Script script -> {
        out.putByte(SCRIPT);
        CallCodec.write(script, out);
      }
      case Step.OnStrings(Step inner) -> {
        out.putByte(ON_STRINGS);
        write(inner, out);
      }
      case Step.AsOf(long epochMillis, Step inner) -> {
        out.putByte(AS_OF);
        out.putSigned(epochMillis);
        write(inner, out);
      }
    }
  }

  private static void putRetime(Step.Retime retime, ByteWriter out) {
    out.putByte(RETIME);
    out.putKey(retime.key());
    out.putByte(WHENS.indexOf(retime.when()));
    out.putOptional(retime.ttl(), duration -> out.putSigned(duration.toMillis()));
  }

  /** {@code before} is the previous step of the same write. */
  static Step read(ByteReader in, @Nullable Step before) {
    int tag = in.takeByte();
    if (tag == CALL && before instanceof Step.Call last) {
      return new Step.Call(CallCodec.read(in, last.call()), in.takeBoolean());
    }
    if (tag == SCRIPT) {
      return CallCodec.readScript(in);
    }
    if (tag != AS_OF) {
      return readUntimed(tag, in);
    }
    long epochMillis = in.takeSigned();
    return new Step.AsOf(epochMillis, readUntimed(in.takeByte(), in));
  }

  private static Step readUntimed(int tag, ByteReader in) {
    return tag == ON_STRINGS ? new Step.OnStrings(read(in.takeByte(), in)) : read(tag, in);
  }

  private static Step read(int tag, ByteReader in) {
    return switch (tag) {
      case LOOK -> new Step.Look(in.takeKey());
      case PEEK -> new Step.Peek(in.takeKey());
      case MAKE -> new Step.Make(OperationCodec.takeChange(in.takeByte(), in));
      case TOGETHER -> new Step.Together(OperationCodec.takeBatch(in));
      case RETIME -> takeRetime(in);
      case SPLICE -> takeSplice(in);
      case ADD_DECIMAL -> new Step.AddDecimal(in.takeKey(), takeDecimal(in));
      case COPY -> new Step.Copy(in.takeKey(), in.takeKey(), in.takeBoolean(), in.takeBoolean());
      case CALL -> new Step.Call(CallCodec.read(in), in.takeBoolean());
      case INSPECT -> new Step.Inspect(ReadCodec.takeElements(in));
      case ALTER ->
          new Step.Alter(in.takeKey(), ElementCodec.takeType(in), ElementCodec.readEdit(in));
      default -> throw new MalformedBytesException("unknown step tag " + tag);
    };
  }

  private static Step takeRetime(ByteReader in) {
    Key key = in.takeKey();
    int when = in.takeByte();
    if (when >= WHENS.size()) {
      throw new MalformedBytesException("unknown tag of a TTL condition: " + when);
    }
    Optional<Duration> ttl =
        in.takeBoolean() ? Optional.of(Duration.ofMillis(in.takeSigned())) : Optional.empty();
    return new Step.Retime(key, ttl, WHENS.get(when));
  }

  private static Step takeSplice(ByteReader in) {
    Key key = in.takeKey();
    long offset = in.takeSigned();
    if (offset < Step.Splice.END) {
      throw new MalformedBytesException("an offset is negative: " + offset);
    }
    return new Step.Splice(key, offset, in.takeBytes());
  }

  static void putDecimal(BigDecimal decimal, ByteWriter out) {
    out.putBytes(Bytes.wrap(decimal.unscaledValue().toByteArray()));
    out.putSigned(decimal.scale());
  }

  static BigDecimal takeDecimal(ByteReader in) {
    Bytes unscaled = in.takeBytes();
    long scale = in.takeSigned();
    if (unscaled.isEmpty() || scale != (int) scale) {
      throw new MalformedBytesException(
          "invalid decimal: %d bytes, scale %d".formatted(unscaled.length(), scale));
    }
    BigDecimal decimal = new BigDecimal(new BigInteger(unscaled.array()), (int) scale);
    if (!Step.AddDecimal.isWithin(decimal)) {
      throw new MalformedBytesException("a decimal has too many digits");
    }
    return decimal;
  }
}
