package dev.memdi.node.storage;

import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.JournalNote;
import dev.memdi.durable.LogTask;
import dev.memdi.durable.Note;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.log.StaleLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** The places in which a node stores data: its data directory and its persistence plugins. */
record NodeStorage(ActorSystem<?> system, Settings settings) implements UnusedData.Logs {
  /** Opens and locks the data directory. */
  Disk disk() throws IOException {
    Path directory = Path.of(settings.node().storage().data());
    return JournalDirectory.open(Adapter.toClassic(system), directory);
  }

  DurableLog.Plugins plugins() {
    NodeSettings.Storage storage = settings.node().storage();
    return new DurableLog.Plugins(storage.journal(), storage.snapshotStore());
  }

  /** A note in the journal, for a node that has a database in place of a data directory. */
  Note inJournal(String subject) {
    return JournalNote.of(system, plugins(), settings.node().name(), subject);
  }

  /** A note in the data directory if the journal is there, and else in the journal. */
  Note note(String name) throws IOException {
    return settings.node().storage().hasEmbeddedJournal()
        ? Note.inFile(disk(), name)
        : inJournal(name);
  }

  /** The names of this node's logs of a leaderless keyspace. */
  List<String> partitionLogs(String keyspace) {
    return IntStream.range(0, LeaderlessKeyspace.PARTITIONS)
        .mapToObj(
            partition -> PartitionStorage.logName(settings.node().name(), keyspace, partition))
        .toList();
  }

  @Override
  public void delete(String keyspace) throws IOException {
    for (String log : partitionLogs(keyspace)) {
      LogTask.delete(system, log, plugins());
    }
  }

  @Override
  public void markStale(String keyspace) throws IOException {
    for (String log : partitionLogs(keyspace)) {
      LogTask.<Boolean>await(
          system, noted -> StaleLog.mark(log, plugins(), () -> noted.complete(true)));
    }
  }
}
