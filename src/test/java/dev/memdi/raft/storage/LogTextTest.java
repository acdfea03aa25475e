package dev.memdi.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogTextTest {
  @Test
  void entryNamesItsStepsOfAResharding() {
    Optional<Bytes> retire =
        Optional.of(ShardEffects.retire(new ShardGeneration(1024, 3)).toBytes());
    BurstEncoder burst = new BurstEncoder(1);
    burst.add(1, new ReshardingMessage.CommitTime().operation());
    burst.add(2, new ReshardingMessage.Open().operation());
    burst.add(
        3, TransactionCodec.operation(new CommitMessage.Release(new BatchId(0, 1, 1), retire)));
    var entry = new Entry(1, 1, 0, new Payload.Commands(List.of(burst.build(1))));

    assertThat(LogText.of(LogEvent.of(new DurableChange.EntriesAppended(List.of(entry)))))
        .endsWith("bytes, asks to open, asks to retire for generation 1024x3");
  }
}
