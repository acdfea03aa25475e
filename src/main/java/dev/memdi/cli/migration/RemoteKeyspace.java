package dev.memdi.cli.migration;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.migration.LimitCheck.Room;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A keyspace of a cluster, whose keys are read from the copy that backups use. */
public record RemoteKeyspace(NodeClient node, KeyspacesJson.Entry entry) {
  /** Receives a string or a part of a collection. Its TTLs count from about {@code millis}. */
  public interface Visitor {
    void visit(int shard, long millis, Result.Entry entry, @Nullable CollectionPart part)
        throws IOException;
  }

  public static RemoteKeyspace find(NodeClient node, String name) throws IOException {
    node.useAllDatabases();
    return node.get(Endpoint.KEYSPACES.with("?timeout=15s")).keyspaces().stream()
        .filter(it -> it.keyspace().equals(name))
        .map(it -> new RemoteKeyspace(node, it))
        .findFirst()
        .orElseThrow(() ->
            new ImportException(
                "there is no keyspace %s: create it with memdi keyspace create".formatted(name)));
  }

  /** The quota, and the memory of all nodes for one replica of each shard. */
  List<Room> rooms() {
    long any = Long.MAX_VALUE;
    List<Room> rooms = new ArrayList<>();
    entry
        .quota()
        .ifPresent(it ->
            rooms.add(
                new Room("the keyspace's quota", it.keys().orElse(any), it.bytes().orElse(any))));
    try {
      PlacementJson placement = node.get(Endpoint.PLACEMENT);
      var memory =
          placement.nodes().stream()
              .mapToDouble(it -> it.memory().capacity().orElse(0L))
              .summaryStatistics();
      int replicas =
          placement.shards().stream()
              .filter(it -> it.keyspace().equals(entry.keyspace()))
              .mapToInt(it -> it.members().size())
              .min()
              .orElse(0);
      if (entry.engine().isEmpty()
          && replicas > 0
          && memory.getCount() > 0
          && memory.getMin() > 0) {
        rooms.add(new Room("memdi.limits.memory", any, (long) (memory.getSum() / replicas)));
      }
    } catch (IOException _) {
      // The placement needs the catalog, and an import does not.
    }
    return rooms;
  }

  /** The texts of its libraries. */
  List<Bytes> libraries() {
    List<Bytes> texts = new ArrayList<>();
    retry(() -> {
      texts.clear();
      current().read((_, _, found, part) -> texts.addAll(CopyTranslator.libraries(found, part)));
    });
    return texts;
  }

  /** Retries an attempt while the cluster may only be changing its leaders. */
  public void retry(Retry.Attempt attempt) {
    try {
      Retry.FOR_A_MINUTE.run(attempt);
    } catch (IOException | InterruptedException e) {
      throw new ImportException("%s: %s".formatted(node.reached(), NodeUrl.reason(e)));
    }
  }

  /** The keyspace with the shards that it has now. */
  public RemoteKeyspace current() throws IOException {
    return find(node, entry.keyspace());
  }

  /**
   * Reads all keys: from one point in time if the keyspace has leaders. Fails if it was resharded
   * since it was found, so each attempt needs {@link #current}.
   */
  public void read(Visitor visitor) throws IOException {
    // by this timeout, nodes recognize readers that would overlook a resharding
    String query = "?timeout=20s&keyspace=" + ClusterCommand.escape(entry.keyspace());
    int count = entry.isLeaderless() ? 1 : entry.shards();
    for (int first = 0; first < entry.shards(); first += count) {
      var copy =
          entry.isLeaderless()
              ? Endpoint.COPY_SHARD.at(entry.firstShard() + first).with("?timeout=15s")
              : Endpoint.COPY_KEYSPACE.with(query);
      try (InputStream in = node.stream(copy.path())) {
        for (int shard = first; shard < first + count; shard++) {
          CopyStream.Decoder parts = new CopyStream.Decoder(in);
          CopyStream.Head head = (CopyStream.Head) parts.next();
          if (head.shard() != entry.firstShard() + shard) {
            throw new IOException("keyspace %s was resharded".formatted(entry.keyspace()));
          }
          long millis = head.madeAtMillis();
          while (parts.next() instanceof CopyStream.Page(var entries, boolean collections)) {
            for (Result.Entry it : entries) {
              visitor.visit(shard, millis, it, collections ? CollectionPart.of(it.value()) : null);
            }
          }
        }
      } catch (MalformedBytesException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }
}
