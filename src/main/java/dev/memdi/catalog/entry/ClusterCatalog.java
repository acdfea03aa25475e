package dev.memdi.catalog.entry;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Quota;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Seats;
import dev.memdi.cluster.discovery.FormerCluster;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The whole catalog at one point in time.
 *
 * @param epoch the revision of its next change; 0 while this node has not read it
 */
public record ClusterCatalog(long epoch, SortedMap<Key, Stored> entries) {
  /** The catalog of a node that has not read it yet. */
  public static final ClusterCatalog NONE = new ClusterCatalog(0, new TreeMap<>());

  public static final String NODE = "node/";
  public static final String OPERATION = "operation/";

  /** The key of the entry that identifies this catalog and its generation. */
  public static final Key CLUSTER = Key.utf8("cluster");

  /** The key of the entry that names the primary. */
  public static final Key PRIMARY = Key.utf8("primary");

  /** The field of the entry {@code cluster} that a rebuilt catalog has. */
  public static final String GENERATION = "generation";

  public static final String SHARD = "shard/";
  public static final String KEYSPACE = "keyspace/";

  private static final String KEYSPACE_SHARDS = "keyspace-shards/";

  /** The key of the entry that counts the shards of created keyspaces. */
  public static final Key KEYSPACES = Key.utf8("keyspaces");

  /** The key of the entry in which the balancer explains why it moves nothing. */
  public static final Key BALANCER = Key.utf8("balancer");

  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");
  private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(10);

  /** An entry with the revision of its last change. */
  public record Stored(CatalogEntry entry, Revision revision) {}

  public ClusterCatalog {
    entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
  }

  /** Whether this node has read the catalog yet. */
  public boolean isKnown() {
    return epoch > 0;
  }

  /** The generation: 0 at first, and higher after each rebuild. It is no count of rebuilds. */
  public int generation() {
    return (int) entry(CLUSTER).number(GENERATION);
  }

  /** Returns the catalog after these changes. Changes that it includes already are skipped. */
  public ClusterCatalog after(Changes changes) {
    TreeMap<Key, Stored> changed = new TreeMap<>(entries);
    for (Changes.Event event : changes.events()) {
      Stored present = changed.get(event.key());
      if (present != null && present.revision().compareTo(event.revision()) >= 0) {
        continue;
      }
      if (event.value().isPresent()) {
        changed.put(
            event.key(), new Stored(CatalogEntry.parse(event.value().get()), event.revision()));
      } else {
        changed.remove(event.key());
      }
    }
    return new ClusterCatalog(changes.next(), changed);
  }

  /** Whether that process of a node is in the cluster. */
  public boolean has(NodeId node) {
    CatalogEntry entry = node(node.name());
    return NodeEntries.isIn(entry) && NodeEntries.isSameIncarnation(entry, node);
  }

  /** Returns the recorded operations from that revision on, the oldest first. */
  public List<ClusterOperation> operations(long from) {
    return startingWith(OPERATION).values().stream()
        .filter(stored -> stored.revision().index() >= from)
        .map(ClusterCatalog::operation)
        .sorted(Comparator.comparing(ClusterOperation::revision))
        .toList();
  }

  /**
   * The nodes that should hold the replicas of a shard, by the number of the shard. Shards for
   * which nothing was decided are missing.
   */
  public Map<Integer, Seats> assignments() {
    Map<Integer, Seats> assignments = new TreeMap<>();
    shards().forEach((shard, entry) -> assignments.put(shard, AssignmentEntries.assignment(entry)));
    return assignments;
  }

  /** The name of the primary; empty before the first one. */
  public String primary() {
    return entry(PRIMARY).field("node");
  }

  /** The names of the nodes that may be assigned replicas, now or when they are back. */
  public SortedSet<String> holders() {
    return namesOf(NodeEntries::isHolder);
  }

  /** The names of the nodes that an operator wants empty. */
  public SortedSet<String> draining() {
    return namesOf(NodeEntries::isDraining);
  }

  /** The zones of the {@link #holders} that have one, by the names of the nodes. */
  public SortedMap<String, String> zones() {
    SortedMap<String, String> zones = new TreeMap<>();
    holders().forEach(name -> zones.put(name, node(name).field("zone")));
    zones.values().removeIf(String::isEmpty);
    return zones;
  }

  private SortedSet<String> namesOf(Predicate<CatalogEntry> which) {
    SortedMap<String, CatalogEntry> nodes = nodes();
    nodes.values().removeIf(which.negate());
    return new TreeSet<>(nodes.keySet());
  }

  /** The keyspaces that were created at run time. */
  public CreatedKeyspaces keyspaces() {
    Stored counter = entries.get(KEYSPACES);
    return counter == null
        ? CreatedKeyspaces.NONE
        : CreatedKeyspaces.of(
                counter.entry(),
                named(KEYSPACE).entrySet().stream()
                    .flatMap(each -> CreatedKeyspace.parse(each.getKey(), each.getValue()).stream())
                    .toList())
            .withGenerations(
                named(KEYSPACE_SHARDS).entrySet().stream()
                    .flatMap(each -> KeyspaceShards.parse(each.getKey(), each.getValue()).stream())
                    .toList());
  }

  /**
   * A batch that records a keyspace's generations, deletes the replica assignments of dropped ones,
   * and makes further changes. It fails if any keyspace was created, changed or dropped since this
   * catalog.
   */
  public Operation.Write setShards(
      KeyspaceShards changed, NodeId writer, List<Operation.Change> further) {
    CreatedKeyspaces before = keyspaces();
    List<Operation.Change> changes = new ArrayList<>(further);
    changes.add(Operation.Set.of(keyOfShards(changed.id()), changed.toEntry().toBytes()));
    before.generations().getOrDefault(changed.id(), changed).listed().stream()
        .filter(generation -> !changed.listed().contains(generation))
        .flatMapToInt(generation -> IntStream.range(generation.first(), generation.end()))
        .mapToObj(ClusterCatalog::keyOfShard)
        .filter(key -> entries.containsKey(key))
        .forEach(key -> changes.add(Operation.Delete.of(key)));
    return setIfUnchanged(KEYSPACES, before.with(changed, writer).toCounter(), changes);
  }

  /** A write that gives this catalog, which has no keyspaces, those that a node remembers. */
  public Operation.Write restoring(CreatedKeyspaces lost) {
    List<Operation.Change> changes = new ArrayList<>();
    for (CreatedKeyspace created : lost.inOrder()) {
      changes.add(Operation.Set.of(keyOfKeyspace(created.name()), created.toEntry().toBytes()));
    }
    for (var shards : lost.generations().entrySet()) {
      CatalogEntry entry = shards.getValue().holding(Stream.empty()).toEntry();
      changes.add(Operation.Set.of(keyOfShards(shards.getKey()), entry.toBytes()));
    }
    return setIfUnchanged(KEYSPACES, lost.ofRebuiltCatalog(lost.origin()).toCounter(), changes);
  }

  /** The key of the record with that {@link KeyspaceShards#id}. */
  public static Key keyOfShards(int id) {
    return Key.utf8(KEYSPACE_SHARDS + id);
  }

  /** The quotas of the keyspaces in memdi.keyspaces, by name. */
  public Map<String, Quota> quotas() {
    return QuotaEntries.ofConfigured(this);
  }

  /** The entries of shards, by their numbers. */
  public SortedMap<Integer, CatalogEntry> shards() {
    TreeMap<Integer, CatalogEntry> shards = new TreeMap<>();
    named(SHARD)
        .forEach((number, entry) -> {
          if (NUMBER.matcher(number).matches()) { // a later version may have others
            shards.put(Integer.parseInt(number), entry);
          }
        });
    return shards;
  }

  /** The entries of nodes, by their names. */
  public SortedMap<String, CatalogEntry> nodes() {
    return named(NODE);
  }

  /** The entry of a node; an empty one if there is none. */
  public CatalogEntry node(String name) {
    return entry(keyOfNode(name));
  }

  /** The entries whose keys start with {@code prefix}, by the rest of their keys. */
  SortedMap<String, CatalogEntry> named(String prefix) {
    TreeMap<String, CatalogEntry> named = new TreeMap<>();
    startingWith(prefix)
        .forEach((key, stored) ->
            named.put(key.bytes().utf8().substring(prefix.length()), stored.entry()));
    return named;
  }

  /** Grows with each change, also if the catalog is rebuilt. */
  public long age() {
    return ((long) generation() << FormerCluster.GENERATION_SHIFT) + epoch;
  }

  /** The number of nodes in the cluster. */
  public int size() {
    return (int)
        nodes().values().stream().filter(NodeEntries::isIn).filter(NodeEntries::holdsData).count();
  }

  /** The entry with that key; an empty one if there is none. */
  public CatalogEntry entry(Key key) {
    Stored stored = entries.get(key);
    return stored == null ? CatalogEntry.EMPTY : stored.entry();
  }

  /** Grows with each change of the entry, also if the catalog is rebuilt; 0 if there is none. */
  public long ageOf(Key key) {
    Stored stored = entries.get(key);
    return stored == null
        ? 0
        : ((long) generation() << FormerCluster.GENERATION_SHIFT) + stored.revision().index();
  }

  /** The condition that the entry has not changed since this catalog. */
  public Condition unchanged(Key key) {
    Stored stored = entries.get(key);
    return stored == null ? Condition.ABSENT : new Condition.AtRevision(stored.revision());
  }

  /** A write of an entry that fails if the entry has changed since this catalog. */
  public Operation.Set setIfUnchanged(Key key, CatalogEntry entry) {
    return new Operation.Set(key, entry.toBytes(), Expiry.NEVER, unchanged(key));
  }

  /** A write of an entry that fails if the key has one. */
  public static Operation.Set setIfAbsent(Key key, CatalogEntry entry) {
    return new Operation.Set(key, entry.toBytes(), Expiry.NEVER, Condition.ABSENT);
  }

  /** A batch that writes an entry and makes further changes, unless the entry has changed. */
  public Operation.Write setIfUnchanged(
      Key key, CatalogEntry entry, List<Operation.Change> further) {
    List<Operation.Change> changes = new ArrayList<>(further);
    changes.addFirst(Operation.Set.of(key, entry.toBytes()));
    return new Operation.Batch(List.of(new Operation.Check(key, unchanged(key))), changes);
  }

  /** The change that adds an operation to the list of operations, without a user. */
  public static Operation.Change recording(
      long epochMillis, String recorder, String action, String target) {
    var operation = new ClusterOperation(Revision.NONE, epochMillis, recorder, "", action, target);
    return Operation.Set.of(key(operation), entry(operation).toBytes());
  }

  /** A request with the usual timeout, for work that no operator waits for. */
  public static Request request(Operation operation) {
    return Router.ownRequest(operation, USUAL_TIMEOUT);
  }

  public static Key keyOfShard(int shard) {
    return Key.utf8(SHARD + shard);
  }

  /** The key of a keyspace that was created at run time. */
  public static Key keyOfKeyspace(String name) {
    return Key.utf8(KEYSPACE + name);
  }

  private static ClusterOperation operation(Stored stored) {
    CatalogEntry entry = stored.entry();
    return new ClusterOperation(
        stored.revision(),
        entry.number("at"),
        entry.field("node"),
        entry.field("user"),
        entry.field("action"),
        entry.field("target"));
  }

  /** The entry of an operation, whose revision is not known before it is written. */
  public static CatalogEntry entry(ClusterOperation operation) {
    CatalogEntry entry =
        CatalogEntry.EMPTY
            .with("at", Long.toString(operation.epochMillis()))
            .with("node", operation.node())
            .with("action", operation.action())
            .with("target", operation.target());
    return operation.user().isEmpty() ? entry : entry.with("user", operation.user());
  }

  /** The key of an operation. A retried write has the same one, so it is recorded once. */
  public static Key key(ClusterOperation operation) {
    return Key.utf8(
        "%s%013d/%s/%s"
            .formatted(OPERATION, operation.epochMillis(), operation.action(), operation.target()));
  }

  public static Key keyOfNode(String name) {
    return Key.utf8(NODE + name);
  }

  /** Whether an operator has removed that node. */
  public boolean isGone(String node) {
    return NodeEntries.isGone(node(node));
  }

  /** The entries whose keys start with {@code prefix}. */
  public SortedMap<Key, Stored> startingWith(String prefix) {
    Bytes start = Bytes.utf8(prefix);
    TreeMap<Key, Stored> found = new TreeMap<>();
    for (Map.Entry<Key, Stored> each : entries.tailMap(new Key(start)).entrySet()) {
      if (!each.getKey().bytes().startsWith(start)) {
        break;
      }
      found.put(each.getKey(), each.getValue());
    }
    return found;
  }

  /** The revision that a write to the catalog got. */
  public static Revision revision(Result result) {
    return switch (result) {
      case Result.Written written -> written.revision();
      case Result.Deleted deleted -> deleted.revision();
      case Result.Many many -> revision(many.results().getFirst());
      default -> Revision.NONE;
    };
  }
}
