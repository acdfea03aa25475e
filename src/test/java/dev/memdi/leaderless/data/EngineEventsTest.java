package dev.memdi.leaderless.data;

import dev.memdi.engine.SimEngine;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.util.Optional;
import java.util.SplittableRandom;

/** The same events from tables in a storage engine, which are flushed after each command. */
class EngineEventsTest extends CollectionEventsTest {
  private long index;

  @Override
  Optional<ReplicaStores> stores() {
    SimEngine engine = new SimEngine(new SplittableRandom(1));
    return Optional.of(new ReplicaStores("sim", engine, "p", () -> 1, FlushRules.SOUND));
  }

  @Override
  void replicated(WatchedTable table) {
    Delta delta = table.capture(++index);
    delta.flush();
    table.engineRows().flushed(delta);
  }
}
