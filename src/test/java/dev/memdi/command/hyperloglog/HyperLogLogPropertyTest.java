package dev.memdi.command.hyperloglog;

import static dev.memdi.command.hyperloglog.HyperLogLog.DENSE_BYTES;
import static dev.memdi.command.hyperloglog.HyperLogLog.HEADER;
import static dev.memdi.command.hyperloglog.HyperLogLog.REGISTERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.testing.TestProfile;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each write stores the bytes that encoding all registers gives, as old logs demand. */
class HyperLogLogPropertyTest {
  private final Random random = new Random(TestProfile.firstSeed());
  private final PlainShard shard = new PlainShard();

  private static final class Model {
    final byte[] header = Arrays.copyOf(Bytes.utf8("HYLL\1").array(), HEADER);
    final int[] registers = new int[REGISTERS];

    boolean raise(int register, int rank) {
      boolean raises = rank > registers[register];
      registers[register] = Math.max(rank, registers[register]);
      return raises;
    }

    /** Chooses the encoding of a write. */
    void written() {
      header[HEADER - 1] |= Byte.MIN_VALUE;
      if (Arrays.stream(registers).anyMatch(rank -> rank > 32) || bytes(REGISTERS).length > 3000) {
        header[4] = 0;
      }
    }

    byte[] bytes(int longestRun) {
      if (header[4] == 0) {
        byte[] dense = Arrays.copyOf(header, DENSE_BYTES);
        for (int bit = 0; bit < 6 * REGISTERS; bit++) {
          dense[HEADER + bit / 8] |= (byte) ((registers[bit / 6] >> (bit % 6) & 1) << (bit % 8));
        }
        return dense;
      }
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.writeBytes(header);
      for (int at = 0, end = 0; at < REGISTERS; at = end) {
        int rank = registers[at];
        int limit = Math.min(REGISTERS, at + Math.min(longestRun, rank == 0 ? REGISTERS : 4));
        while (end < limit && registers[end] == rank) {
          end++;
        }
        if (end - at > 64) {
          out.write(0x40 | (end - at - 1) >> 8);
        }
        out.write((rank == 0 ? 0 : 0x80 | (rank - 1) << 2) | (end - at - 1));
      }
      return out.toByteArray();
    }
  }

  @Test
  void writesStoreTheBytesOfAllRegisters() {
    List<int[]> raises = IntStream.range(0, 600).mapToObj(this::raiseOf).toList();
    for (int round = 0; round < TestProfile.count(25, 2000); round++) {
      Model model = store("k", raises);
      for (int step = 0; step < 6; step++) {
        byte[] expected = get("k");
        boolean changed = step == 4;
        if (changed) {
          Model other = store("other", raises);
          IntStream.range(0, REGISTERS).forEach(at -> model.raise(at, other.registers[at]));
          model.header[4] &= other.header[4];
          assertThat(shard.run("PFMERGE k other missing")).isEqualTo("OK");
        } else {
          StringBuilder line = new StringBuilder("PFADD k");
          for (int i = random.nextInt(List.of(2, 4, 60, 500).get(random.nextInt(4))); i > 0; i--) {
            int element = random.nextInt(raises.size());
            changed |= model.raise(raises.get(element)[0], raises.get(element)[1]);
            line.append(' ').append(element);
          }
          assertThat(shard.run(line.toString())).isEqualTo(changed ? "1" : "0");
        }
        if (changed) {
          model.written();
          expected = model.bytes(REGISTERS);
        }
        assertThat(Arrays.mismatch(get("k"), expected)).as("round %d", round).isEqualTo(-1);
        assertThat(shard.run("PFCOUNT k")).isEqualTo(shard.run("PFCOUNT k missing"));
      }
    }
  }

  /** The register and the rank of an element. */
  private int[] raiseOf(int element) {
    byte[] alone =
        new Additions(List.of(Bytes.utf8("" + element))).toSparse(new Model().bytes(REGISTERS));
    SparseRuns.Reader runs = new SparseRuns.Reader(Objects.requireNonNull(alone));
    while (runs.value == 0) {
      assertThat(runs.next()).isTrue();
    }
    return new int[] {runs.start, runs.value};
  }

  /** A value as another program may write it, with runs around the registers of the elements. */
  private Model store(String key, List<int[]> raises) {
    Model model = new Model();
    boolean dense = random.nextInt(3) == 0;
    model.header[4] = (byte) (dense ? 0 : 1);
    model.header[HEADER - 1] = (byte) random.nextInt();
    int highest = random.nextBoolean() ? 2 : dense ? 63 : 32;
    for (int i = random.nextInt(List.of(3, 100, 1500).get(random.nextInt(3))); i > 0; i--) {
      int near = i % 2 == 0 ? raises.get(i % raises.size())[0] : random.nextInt(REGISTERS);
      int from = Math.max(0, near + random.nextInt(-6, 2));
      int to = Math.min(REGISTERS, from + random.nextInt(9));
      Arrays.fill(model.registers, from, to, 1 + random.nextInt(highest));
    }
    byte[] value = model.bytes(List.of(3, 100, REGISTERS).get(random.nextInt(3)));
    List<Bytes> words = List.of(Bytes.utf8("SET"), Bytes.utf8(key), Bytes.wrap(value));
    shard.run(DataCommands.operation(DataCommands.step(words, 0, 0, 7)));
    return model;
  }

  private byte[] get(String key) {
    Result.Replied reply = (Result.Replied) shard.result(PlainShard.operation("GET " + key));
    return ((ReplyValue.Bulk) reply.value()).bytes().array();
  }
}
