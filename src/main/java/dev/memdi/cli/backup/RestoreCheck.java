package dev.memdi.cli.backup;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.api.ByteSize;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.cli.backup.RestorePlan.Existing;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Finds out whether a cluster can take a backup. It changes nothing. */
final class RestoreCheck {
  /** The keys of one lookup. */
  private static final int MAX_KEYS = 2048;

  private final NodeClient node;
  private final CheckedBackup backup;
  private final RestorePlan plan;
  private final ProgressPrinter progress;
  private final SortedMap<Integer, Part.Keyspace> there;

  /** The keys that the cluster lacks, by the name of their keyspace there. */
  private final Map<String, KeyTally> added = new HashMap<>();

  private long existing; // keys of the backup that the cluster has

  RestoreCheck(NodeClient node, CheckedBackup backup, RestorePlan plan, ProgressPrinter progress)
      throws IOException {
    this.node = node;
    this.backup = backup;
    this.plan = plan;
    this.progress = progress;
    this.there = KeyspaceList.read(node);
  }

  /** Whether any keyspace is in use. One that can't be counted may be. */
  boolean hasKeys() {
    try {
      for (var keyspace : there.entrySet()) {
        if (KeyspaceList.count(node, keyspace.getValue().name(), keyspace.getKey()) > 0) {
          return true;
        }
      }
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  /** Checks the keyspaces and the keys that they have. Returns the keyspaces to create. */
  List<Part.Keyspace> keyspaces() throws IOException {
    List<Part.Keyspace> missing = new ArrayList<>();
    List<String> occupied = new ArrayList<>();
    long present = 0;
    for (Part.Keyspace old : backup.summary().header().keyspaces()) {
      String name = plan.names().get(old.name());
      if (name == null) {
        continue;
      }
      added.put(name, backup.tallyOf(old.name()));
      Optional<Integer> first = KeyspaceList.firstShard(there, name);
      if (first.isEmpty()) {
        Part.Keyspace copy = KeyspaceList.copyOf(node, old, name);
        missing.add(plan.engine().map(it -> KeyspaceList.withEngine(copy, it)).orElse(copy));
      }
      if (first.map(it -> it >= Keyspaces.FIRST_LEADERLESS).orElse(old.isLeaderless())) {
        checkLeaderless(old, name);
      }
      long keys = first.isEmpty() ? 0 : KeyspaceList.count(node, name, first.get());
      if (keys > 0) {
        present += keys;
        occupied.add(name);
      }
    }
    requireCreatable(missing);
    boolean refuses = plan.existing() == Existing.REFUSED;
    if (refuses && present > 0 && backup.chosen().patterns().isEmpty()) {
      throw occupied(ProgressPrinter.keys(present), occupied);
    }
    for (var names : plan.names().entrySet()) {
      if (occupied.contains(names.getValue())) {
        lookUp(names.getKey(), names.getValue());
      }
    }
    if (refuses && existing > 0) {
      throw occupied(existing + " of these keys", occupied);
    } else if (plan.existing() == Existing.OVERWRITTEN) {
      progress.print(
          "overwriting %s that the cluster has".formatted(ProgressPrinter.keys(existing)));
    }
    return missing;
  }

  private void checkLeaderless(Part.Keyspace old, String name) throws UnfitException {
    if (plan.existing() == Existing.MERGED) {
      throw new UnfitException(
          "--only-missing needs leaders, and keyspace %s has none".formatted(name),
          "Name the other keyspaces with --keyspace");
    }
    // a reserved key of an earlier release must not stop the others
    if (!old.isLeaderless() && backup.needLeaders().contains(old.name())) {
      throw new UnfitException(
          ("the leaderless keyspace %s can't hold the backup's lists, sorted sets, streams, TTLs of"
                  + " fields, search indexes, scripts or databases 1 to 15")
              .formatted(name),
          "Give it leaders");
    }
  }

  private void requireCreatable(List<Part.Keyspace> missing) throws UnfitException {
    boolean known = missing.stream().noneMatch(keyspace -> keyspace.settings().isEmpty());
    if (!missing.isEmpty() && !(plan.createKeyspaces() && known)) {
      throw new UnfitException(
          node.reached()
              + " has no keyspace "
              + missing.stream().map(Part.Keyspace::name).collect(Collectors.joining(", ")),
          "Create it with memdi keyspace create"
              + (known
                  ? ", or add --create-keyspaces"
                  : "; the backup does not have its settings"));
    }
  }

  private UnfitException occupied(String keys, List<String> keyspaces) {
    return new UnfitException(
        "%s has %s already, in %s".formatted(node.reached(), keys, String.join(", ", keyspaces)),
        "To add only what is missing, add --only-missing. To overwrite those that are in the backup,"
            + " add --into-existing, and name the keyspaces to set back with --keyspace. To put the"
            + " backup beside them, add --keyspace NAME --as OTHER --create-keyspaces. Functions"
            + " count as keys, and stay after FLUSHALL: FUNCTION FLUSH deletes them");
  }

  /** Counts the keys that the cluster has. They are taken to need no further space. */
  private void lookUp(String old, String name) throws IOException {
    KeyTally absent = new KeyTally();
    added.put(name, absent);
    backup.readKeyspace(
        old,
        (_, shard, page) -> {
          for (int from = 0; from < page.entries().size(); from += MAX_KEYS) {
            var entries =
                page.entries().subList(from, Math.min(page.entries().size(), from + MAX_KEYS));
            byte[] exists = exist(name, entries);
            for (int i = 0; i < exists.length; i++) {
              Result.Entry entry = entries.get(i);
              if (exists[i] == 0) {
                absent.add(entry, page.collections(), backup.chosen().age(shard));
              } else if (Database.of(entry.key()) != Database.SCRIPTS
                  && (!page.collections() || CollectionPart.of(entry.value()).first())) {
                existing++;
              }
            }
          }
          progress.update("%s: looking for existing keys; %d so far".formatted(name, existing));
        });
  }

  private byte[] exist(String keyspace, List<Result.Entry> entries) throws IOException {
    var names =
        entries.stream()
            .map(it -> new Result.Entry(it.key(), Bytes.EMPTY, it.revision(), Optional.empty()));
    byte[] page = CopyStream.pageBytes(names.toList()).array();
    try {
      return Retry.FOR_A_MINUTE.get(
          () -> node.post("/present?timeout=15s&keyspace=" + keyspace, page));
    } catch (NodeClient.RefusedException e) {
      if (e.isSizeRelated() && entries.size() > 1) {
        int half = entries.size() / 2;
        return ByteBuffer.allocate(entries.size())
            .put(exist(keyspace, entries.subList(0, half)))
            .put(exist(keyspace, entries.subList(half, entries.size())))
            .array();
      } else if (e.isSizeRelated()) {
        return new byte[1]; // its write will report it
      } else if (!e.is("no-such-route")) {
        throw e;
      }
      byte[] all = new byte[entries.size()]; // a node of 0.6.0 can't tell, so each key may exist
      Arrays.fill(all, (byte) 1);
      return all;
    }
  }

  /** Throws if the keys exceed a quota or the free memory. A keyspace that evicts only warns. */
  void space(List<Part.Keyspace> created) throws IOException {
    Map<String, SortedMap<String, String>> settings = new TreeMap<>();
    PlacementJson placement = placement();
    for (Part.Keyspace keyspace : created) {
      settings.put(keyspace.name(), keyspace.settings());
      fit(keyspace.name(), keyspace.settings(), 0, 0, "Create it with a larger one");
    }
    for (var entry : node.get(Endpoint.KEYSPACES.with("?timeout=15s")).keyspaces()) {
      String name = entry.keyspace();
      if (added.containsKey(name)) {
        SortedMap<String, String> own = KeyspaceList.settings(entry);
        settings.put(name, own);
        KeyspaceSize used = placement.sizeOf(entry);
        fit(name, own, used.bytes(), used.keys(), "Raise it with memdi keyspace quota");
      }
    }
    settings.values().removeIf(it -> it.containsKey("engine") || it.containsKey("copies"));
    long heap =
        settings.keySet().stream()
            .mapToLong(it -> Objects.requireNonNull(added.get(it)).heap)
            .sum();
    long free = freeMemory(placement);
    if (heap > free) {
      refuse(
          settings.values().stream().allMatch(KeyspaceList::evicts),
          "the keys need at least %s of memory, and %s has %s free"
              .formatted(ByteSize.text(heap), node.reached(), ByteSize.text(free)),
          "Restore fewer with --match, put new keyspaces on disk with --engine rocksdb, or give the nodes more heap");
    }
  }

  private void fit(
      String name, SortedMap<String, String> settings, long bytes, long keys, String advice)
      throws UnfitException {
    KeyTally tally = Objects.requireNonNull(added.get(name));
    ToLongFunction<String> quota =
        of -> settings.containsKey(of) ? Long.parseLong(settings.get(of)) : Long.MAX_VALUE;
    if (tally.bytes > Math.max(0, quota.applyAsLong("bytes") - bytes)
        || tally.keys - tally.expired > Math.max(0, quota.applyAsLong("keys") - keys)) {
      refuse(
          KeyspaceList.evicts(settings),
          "%s of %s do not fit into the quota of keyspace %s"
              .formatted(ProgressPrinter.keys(tally.keys), ByteSize.text(tally.bytes), name),
          advice);
    }
  }

  private void refuse(boolean evicts, String what, String advice) throws UnfitException {
    if (!evicts) {
      throw new UnfitException(what, advice);
    }
    progress.print("memdi: warning: " + what + ", so keys will be evicted");
  }

  private PlacementJson placement() {
    try {
      return node.get(Endpoint.PLACEMENT);
    } catch (IOException _) { // the placement needs the catalog, and a restore does not
      return new PlacementJson(0, List.of(), List.of(), Optional.empty());
    }
  }

  /** The most that one copy of the data can grow by; unlimited if that is unknown. */
  private static long freeMemory(PlacementJson placement) {
    LongSummaryStatistics free =
        placement.nodes().stream()
            .filter(it -> it.holdsData().orElse(true))
            .map(PlacementJson.Node::memory)
            .filter(it -> it.capacity().orElse(0L) > 0)
            .mapToLong(it -> Math.max(0, it.capacity().orElseThrow() - it.used().orElse(0L)))
            .summaryStatistics();
    int replicas = placement.shards().stream().mapToInt(it -> it.members().size()).max().orElse(0);
    return free.getCount() <= replicas ? free.getMin() : free.getSum() / Math.max(1, replicas);
  }
}
