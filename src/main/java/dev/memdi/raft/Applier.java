package dev.memdi.raft;

import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.store.CommittedEntry;
import dev.memdi.store.Store;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** Passes committed entries to the store, each once and in order. */
final class Applier {
  private final ActorRef<Store.Command> store;
  private final WriteQueue writes;
  private long passedToStore;

  Applier(ActorRef<Store.Command> store, WriteQueue writes) {
    this.store = store;
    this.writes = writes;
  }

  long passedToStore() {
    return passedToStore;
  }

  void apply(Log log, long commit) {
    List<CommittedEntry> committed = new ArrayList<>();
    for (Entry entry : log.between(passedToStore, commit)) {
      committed.add(toCommitted(entry));
    }
    passedToStore = Math.max(passedToStore, commit);
    if (!committed.isEmpty()) {
      store.tell(new Store.Apply(committed));
    }
  }

  private CommittedEntry toCommitted(Entry entry) {
    return switch (entry.payload()) {
      case Payload.Commands commands ->
          new CommittedEntry(
              entry.first(),
              entry.stamp(),
              commands.bursts(),
              writes.takeRequesters(entry.first(), commands.bursts().size()));
      case Payload.NoOp noOp ->
          new CommittedEntry(entry.first(), entry.stamp(), List.of(), List.of());
      case Payload.Skip skip -> CommittedEntry.skip(entry.first(), entry.last(), entry.stamp());
      case Payload.Reconfigure change ->
          new CommittedEntry(entry.first(), entry.stamp(), List.of(), List.of());
    };
  }

  void installed(long index) {
    passedToStore = index;
  }
}
