package dev.memdi.cli.salvage;

import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.ByteSize;
import dev.memdi.api.Result;
import dev.memdi.cli.backup.BackupText;
import dev.memdi.cli.backup.KeyspaceList;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import dev.memdi.recovery.salvage.SalvageOutput;
import dev.memdi.recovery.salvage.Survivors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes what a salvage finds as an ordinary backup. */
final class SalvagedBackup implements SalvageOutput, Closeable {
  /** The settings of a keyspace that an operator can change while the cluster runs. */
  private static final List<String> LIVE =
      List.of("ack", "read", "on-majority-loss", "eviction", "redeliver");

  private final Path file;
  private final Survivors survivors;
  private final ProgressPrinter progress;
  private List<Part.Keyspace> keyspaces = List.of();
  private @Nullable BackupWriter writer;
  private BackupWriter.@Nullable Mark start; // of the present shard
  private long shardTime;
  private long nowMillis;
  private String shard = "";
  private long keysOfShard;

  SalvagedBackup(Path file, Survivors survivors, ProgressPrinter progress) {
    this.file = file;
    this.survivors = survivors;
    this.progress = progress;
  }

  private static Part.Keyspace part(Survivors.StoredKeyspace stored, Survivors survivors) {
    SortedMap<String, String> settings =
        KeyspaceList.settings(
            KeyspacesJson.Entry.of(
                stored.keyspace(),
                stored.leaderless(),
                Optional.empty(),
                stored.engine(),
                "",
                "",
                "",
                survivors.grows(stored)));
    settings.putIfAbsent("mode", "leader");
    for (String name : LIVE) {
      survivors.setting(stored, name).ifPresent(value -> settings.put(name, value));
    }
    return new Part.Keyspace(stored.name(), stored.keyspace().shards(), settings);
  }

  /** TTLs count from {@code shardTime} with leaders, and from {@code nowMillis} without. */
  void begin(List<Survivors.StoredKeyspace> stored, long shardTime, long nowMillis)
      throws IOException {
    this.keyspaces = stored.stream().map(it -> part(it, survivors)).toList();
    this.shardTime = shardTime;
    this.nowMillis = nowMillis;
    SetupJson setup = setup(stored);
    var header = new Part.Header(keyspaces, shardTime, setup.isInitial() ? "" : setup.text());
    writer = BackupWriter.create(file, header);
  }

  /** Whoever can read the directories can read the hashes too. */
  private SetupJson setup(List<Survivors.StoredKeyspace> stored) {
    SortedMap<String, KeyspacesJson.Limits> quotas = new TreeMap<>();
    stored.forEach(it -> quotas.put(it.name(), KeyspacesJson.Limits.of(survivors.quota(it))));
    // The configuration may have kept anonymous clients out, so any user counts.
    boolean closed = survivors.hadUserFile() || !survivors.users().isEmpty();
    return new SetupJson("", closed, survivors.settings(), quotas, Optional.of(survivors.users()));
  }

  @Override
  public void beginShard(int number, long revision) throws IOException {
    start = writer().mark();
    shard = BackupText.part(keyspaces, number);
    keysOfShard = 0;
    String name = new Part.Header(keyspaces, shardTime).keyspaceOf(number);
    boolean isLeaderless =
        keyspaces.stream().anyMatch(it -> it.name().equals(name) && it.isLeaderless());
    writer().beginShard(new Part.Shard(number, revision, isLeaderless ? nowMillis : shardTime));
  }

  @Override
  public void page(List<Result.Entry> entries, boolean collections) throws IOException {
    Part.Page page = new Part.Page(entries, collections);
    writer().page(page);
    keysOfShard += page.keys();
    progress(
        "%s: %s; %s in total so far"
            .formatted(shard, ProgressPrinter.keys(keysOfShard), ByteSize.text(writer().bytes())));
  }

  @Override
  public void discardShard() throws IOException {
    writer().rewind(Objects.requireNonNull(start));
  }

  @Override
  public long endShard() throws IOException {
    writer().endShard();
    return keysOfShard;
  }

  @Override
  public void progress(String work) {
    progress.update(work);
  }

  /** Gives the file its name, and describes it. */
  String finish() throws IOException {
    long bytes = writer().bytes();
    writer().finish();
    return "%s: %s of %s, %s"
        .formatted(
            file,
            ProgressPrinter.keys(writer().keys()),
            BackupText.contents(keyspaces),
            ByteSize.text(bytes));
  }

  @Override
  public void close() throws IOException {
    if (writer != null) {
      writer.close();
    }
  }

  private BackupWriter writer() {
    return Objects.requireNonNull(writer);
  }
}
