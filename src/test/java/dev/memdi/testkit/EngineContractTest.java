package dev.memdi.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStore;
import dev.memdi.engine.rocksdb.RocksEngine;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** RocksDB keeps the contract, and the contract catches each fault that is added to it. */
@Tag("long")
class EngineContractTest {
  enum Fault {
    SIGNED_ORDER("a scan has a wrong row after writes"),
    SCAN_INCLUDES_ITS_END("a scan goes past its end"),
    SCAN_IGNORES_STOP("a scan goes past its end, or its visitor's stop"),
    BACKWARD_SCAN_INCLUDES_ITS_END("backward"),
    SCAN_ENDS_EARLY("a scan ends early"),
    EMPTY_VALUE_IS_MISSING("get is wrong"),
    RANGE_INCLUDES_ITS_END("a scan has a wrong row after writes"),
    VIEW_SHOWS_WRITES("in a view"),
    LARGE_VALUE_IS_CUT("a large value"),
    DELETE_DOES_NOTHING("after delete()"),
    NOTHING_IS_SYNCED("after sync() and reopening"),
    CLOSED_STORE_IS_EMPTY("must throw EngineException.failure"),
    SYNCS_ONLY_AT_CLOSE("a kill loses a synced write");

    final String complaint;

    Fault(String complaint) {
      this.complaint = complaint;
    }
  }

  /** The child process has this one too. */
  private static volatile Fault fault = Fault.SYNCS_ONLY_AT_CLOSE;

  @TempDir private Path directory;

  @Test
  void rocksDbKeepsIt() throws Exception {
    EngineContract.check(RocksEngine.class, directory);
  }

  @ParameterizedTest
  @EnumSource
  void itCatches(Fault added) {
    fault = added;
    assertThatThrownBy(() -> EngineContract.check(FaultyEngine.class, directory))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(added.complaint);
  }

  public static final class FaultyEngine implements Engine {
    private final Engine engine;

    public FaultyEngine(EngineOptions options) {
      // With this much memory, RocksDB flushes only when it is told to.
      engine = new RocksEngine(new EngineOptions(options.directory(), 1 << 30));
    }

    @Override
    public EngineStore open(String name) {
      return new FaultyStore(engine.open(name));
    }

    @Override
    public List<String> names() {
      return engine.names();
    }

    @Override
    public void delete(String name) {
      if (fault != Fault.DELETE_DOES_NOTHING) {
        engine.delete(name);
      }
    }

    @Override
    public void close() {
      engine.close();
    }
  }

  private record FaultyStore(EngineStore store) implements EngineStore {
    @Override
    public byte[] get(byte[] key) {
      try {
        byte[] value = store.get(key);
        return value == null
            ? null
            : switch (fault) {
              case EMPTY_VALUE_IS_MISSING -> value.length == 0 ? null : value;
              case LARGE_VALUE_IS_CUT -> Arrays.copyOf(value, Math.min(value.length, 0xffffff));
              default -> value;
            };
      } catch (EngineException e) {
        if (fault == Fault.CLOSED_STORE_IS_EMPTY) {
          return null;
        }
        throw e;
      }
    }

    @Override
    public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
      byte[] end =
          Arrays.copyOf(to, to.length + (fault == Fault.BACKWARD_SCAN_INCLUDES_ITS_END ? 1 : 0));
      store.scanBackward(from, end, visitor);
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
      int[] visits = {0};
      switch (fault) {
        case SIGNED_ORDER -> {
          TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compare);
          store.scan(from, to, (key, value) -> rows.put(key, value) == null);
          rows.forEach(visitor::visit);
        }
        case SCAN_INCLUDES_ITS_END -> store.scan(from, Arrays.copyOf(to, to.length + 1), visitor);
        case SCAN_IGNORES_STOP ->
            store.scan(from, to, (k, v) -> visitor.visit(k, v) || ++visits[0] < 2);
        case SCAN_ENDS_EARLY ->
            store.scan(from, to, (k, v) -> visitor.visit(k, v) && ++visits[0] < 100);
        default -> store.scan(from, to, visitor);
      }
    }

    @Override
    public void write(List<Change> ascending) {
      store.write(ascending);
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
      store.deleteRange(
          from, Arrays.copyOf(to, to.length + (fault == Fault.RANGE_INCLUDES_ITS_END ? 1 : 0)));
    }

    @Override
    public void sync() {
      if (fault == Fault.NOTHING_IS_SYNCED || fault == Fault.SYNCS_ONLY_AT_CLOSE) {
        store.write(List.of()); // throws if it is closed
      } else {
        store.sync();
      }
    }

    @Override
    public View view() {
      return fault != Fault.VIEW_SHOWS_WRITES
          ? store.view()
          : new View() {
            @Override
            public byte[] get(byte[] key) {
              return store.get(key);
            }

            @Override
            public void scan(byte[] from, byte[] to, Visitor visitor) {
              store.scan(from, to, visitor);
            }

            @Override
            public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
              store.scanBackward(from, to, visitor);
            }

            @Override
            public void close() {}
          };
    }

    @Override
    public long diskBytes() {
      return store.diskBytes();
    }

    @Override
    public void close() {
      if (fault == Fault.SYNCS_ONLY_AT_CLOSE) {
        try {
          store.sync();
        } catch (EngineException _) {
          // closed before
        }
      }
      store.close();
    }
  }
}
