package dev.memdi.catalog.entry;

import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.api.admin.ReshardingStatus.Phase;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.config.ClusterSettings;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The entries with the {@link ReshardingRecord} of keyspaces. Most keyspaces have none. */
public final class ReshardingEntries {
  /** Starts like the other keys about keyspaces, so that one scan reads them all. */
  private static final String PREFIX = "keyspace-resharding/";

  private static final String AUTO = "auto";
  private static final Pattern LARGE_SHARD = Pattern.compile("([0-9]{1,4}):([0-9]{1,9})");

  private ReshardingEntries() {}

  public static Key keyOf(String keyspace) {
    return Key.utf8(PREFIX + keyspace);
  }

  /**
   * The keyspaces that can be resharded, with their initial shards. A configured one hides a
   * created one.
   */
  public static List<Keyspace> keyspaces(ClusterCatalog catalog, ClusterSettings settings) {
    return Stream.concat(
            settings.keyspaces().inOrder().stream(),
            catalog.keyspaces().withLeaders().stream()
                .filter(each ->
                    !Keyspace.isInternal(each.name()) && !settings.hasKeyspace(each.name())))
        .toList();
  }

  /** Whether the keyspace has {@code shards = auto}, and no command has ended that. */
  public static boolean isAuto(ClusterCatalog catalog, ClusterSettings settings, Keyspace initial) {
    return isAuto(catalog, initial.name(), settings.hasAutoShards(initial.name()));
  }

  public static boolean isAuto(ClusterCatalog catalog, String keyspace, boolean byConfiguration) {
    return (byConfiguration || Boolean.parseBoolean(catalog.entry(keyOf(keyspace)).field(AUTO)))
        && !read(catalog, keyspace).manual();
  }

  /** Gives {@code shards = auto} to a keyspace that the same batch creates. */
  public static Operation.Change createdAuto(String keyspace) {
    return Operation.Set.of(keyOf(keyspace), CatalogEntry.EMPTY.with(AUTO, "true").toBytes());
  }

  public static List<ReshardingStatus> statuses(ClusterCatalog catalog, ClusterSettings settings) {
    CreatedKeyspaces all = catalog.keyspaces();
    return keyspaces(catalog, settings).stream()
        .map(initial -> status(catalog, settings, initial, all.shardsOf(initial)))
        .toList();
  }

  public static ReshardingStatus status(
      ClusterCatalog catalog, ClusterSettings settings, Keyspace initial) {
    return status(catalog, settings, initial, catalog.keyspaces().shardsOf(initial));
  }

  private static ReshardingStatus status(
      ClusterCatalog catalog, ClusterSettings settings, Keyspace initial, KeyspaceShards shards) {
    ReshardingRecord state = read(catalog, initial.name());
    ReshardingRecord.Progress progress = state.progress();
    int serving = shards.serving().shards();
    int target = state.target() == 0 ? serving : state.target();
    Phase phase;
    if (shards.loading().isEmpty()) {
      phase = target == serving ? Phase.IDLE : Phase.WAITING;
    } else if (shards.loading().get().shards() != target) {
      phase = Phase.CANCELLING;
    } else {
      phase = progress.caughtUp() ? Phase.SWITCHING : Phase.COPYING;
    }
    boolean isAuto = isAuto(catalog, settings, initial);
    return new ReshardingStatus(
        initial.name(),
        serving,
        target,
        isAuto,
        phase,
        progress.copied(),
        progress.total(),
        progress.obstacle(),
        state.failures().count(),
        state.failures().last(),
        state.pauseMillis(),
        shards.retired().stream().mapToInt(ShardGeneration::shards).sum(),
        isAuto || !shards.retired().isEmpty() ? progress.warning() : "");
  }

  public static ReshardingRecord read(ClusterCatalog catalog, String keyspace) {
    CatalogEntry entry = catalog.entry(keyOf(keyspace));
    return new ReshardingRecord(
        (int) entry.number("target"),
        Boolean.parseBoolean(entry.field("manual")),
        entry.number("postponed-until"),
        new ReshardingRecord.Failures(
            (int) entry.number("failures"),
            entry.field("failure"),
            entry.pairs("large-shards", LARGE_SHARD)),
        entry.field("pause").isEmpty() ? Optional.empty() : Optional.of(entry.number("pause")),
        new ReshardingRecord.Progress(
            entry.number("copied"),
            entry.number("total"),
            Boolean.parseBoolean(entry.field("caught-up")),
            entry.field("obstacle"),
            entry.field("warning"),
            (int) entry.number("missing-nodes")));
  }

  /** The most nodes that any keyspace lacks for a resharding that is due. */
  public static int missingNodes(ClusterCatalog catalog, ClusterSettings settings) {
    return keyspaces(catalog, settings).stream()
        .mapToInt(keyspace -> read(catalog, keyspace.name()).progress().missingNodes())
        .max()
        .orElse(0);
  }

  /**
   * Writes a state. The write fails if the state has changed since {@code catalog}, or any keyspace
   * or generation, since each change of these writes the shard counter.
   */
  public static Operation.Write write(
      ClusterCatalog catalog, String keyspace, ReshardingRecord state) {
    return guarded(catalog, change(catalog, keyspace, state));
  }

  /** Like {@link #write}, and gives the keyspace {@code shards = auto} if it lacks that. */
  public static Operation.Write writeAuto(
      ClusterCatalog catalog, ClusterSettings settings, String keyspace, ReshardingRecord state) {
    Key key = keyOf(keyspace);
    return settings.hasAutoShards(keyspace)
        ? write(catalog, keyspace, state)
        : guarded(catalog, change(catalog, key, catalog.entry(key).with(AUTO, "true"), state));
  }

  private static Operation.Write guarded(ClusterCatalog catalog, Operation.Change change) {
    return new Operation.Batch(
        List.of(
            new Operation.Check(
                ClusterCatalog.KEYSPACES, catalog.unchanged(ClusterCatalog.KEYSPACES))),
        List.of(change));
  }

  /** Sets a state within a batch, which fails if the state has changed since {@code catalog}. */
  public static Operation.Change change(
      ClusterCatalog catalog, String keyspace, ReshardingRecord state) {
    return change(catalog, keyOf(keyspace), catalog.entry(keyOf(keyspace)), state);
  }

  private static Operation.Change change(
      ClusterCatalog catalog, Key key, CatalogEntry before, ReshardingRecord state) {
    ReshardingRecord.Progress progress = state.progress();
    CatalogEntry entry =
        before
            .with("target", Integer.toString(state.target()))
            .with("manual", Boolean.toString(state.manual()))
            .with("postponed-until", Long.toString(state.postponedUntil()))
            .with("failures", Integer.toString(state.failures().count()))
            .with("failure", state.failures().last())
            .with("large-shards", state.failures().largeShards(), ":")
            .with("pause", state.pauseMillis().map(Object::toString).orElse(""))
            .with("copied", Long.toString(progress.copied()))
            .with("total", Long.toString(progress.total()))
            .with("caught-up", Boolean.toString(progress.caughtUp()))
            .with("obstacle", progress.obstacle())
            .with("warning", progress.warning())
            .with("missing-nodes", Integer.toString(progress.missingNodes()));
    return catalog.setIfUnchanged(key, entry);
  }
}
