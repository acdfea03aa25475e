package dev.memdi.store;

import static dev.memdi.store.TestShard.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.RandomCalls;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.rocksdb.RocksEngine;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prints the CPU time for which commands on a million elements hold a shard on RocksDB. */
@Tag("soak")
class HugeKeysTest {
  private TestShard shard;

  @Test
  void hugeKeysAreTrimmedAndDeletedWithLittleHeap(@TempDir Path directory) {
    try (Engine engine = new RocksEngine(new EngineOptions(directory, 256 << 20))) {
      ReplicaStores stores = new ReplicaStores("rocksdb", engine, "r", () -> 1, FlushRules.SOUND);
      shard = new TestShard(new LayeredTable(stores));
      fill("RPUSH l" + " 0123456789abcdef".repeat(1000), 1);
      timed("LINDEX l 500000");
      timed("LINDEX l 500000");
      timed("LINDEX l -2");
      timed("LTRIM l 500000 -1");
      timed("LPOP l");
      timed("LTRIM l 0 9");
      fill("RPUSH l" + " 0123456789abcdef".repeat(1000), 1);
      timed("DEL l", new Step.Make(Operation.Delete.of(key("l"))));
      fill("XADD x * f 0123456789abcdef", 1000);
      timed("XTRIM x MAXLEN 500000");
      timed("XTRIM x MAXLEN 10");
      timed("XRANGE x - + COUNT 1");
      assertThat(shard.state.bytes()).isLessThan(1000);
    }
  }

  private void fill(String line, int copies) {
    Operation.Write write =
        new Operation.Steps(List.of(), Collections.nCopies(copies, RandomCalls.of(line)));
    for (int i = 1; i <= 1000; i++) {
      shard.apply(write);
      if (i % 200 == 0) {
        flush();
      }
    }
  }

  private void timed(String line) {
    timed(line, RandomCalls.of(line));
  }

  private void timed(String name, Step step) {
    long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    Outcome outcome = shard.apply(new Operation.Steps(List.of(), List.of(step)));
    long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began;
    System.out.printf("%s: %.1f ms%n", name, nanos / 1e6);
    assertThat(((Result.Many) ((Outcome.Done) outcome).result()).results())
        .as(name)
        .noneMatch(Result.Failed.class::isInstance);
    assertThat(shard.state.footprint()).as(name).isLessThan(2000);
    flush();
  }

  private void flush() {
    ShardSnapshot snapshot = shard.capture(1000);
    snapshot.release();
    Delta delta = snapshot.delta().orElseThrow();
    delta.flush();
    shard.state.flushed(delta);
  }
}
