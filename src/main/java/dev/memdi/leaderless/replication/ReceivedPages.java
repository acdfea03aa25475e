package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.replication.PageDigest;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.message.PartitionMessage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Takes in the pages of another replica that compares all keys with this one. Of each page, it asks
 * for the keys that it does not have. The other side is {@link AntiEntropy}.
 */
public final class ReceivedPages {
  /** A page of which the rest is on its way. */
  private record Begun(PageDigest digest, List<Put.Item> known) {}

  private final String self;
  private final PartitionNodes nodes;
  private final LocalReplica disk;
  private final KeyTable table;
  private final Map<String, Begun> begun = new TreeMap<>();

  public ReceivedPages(PartitionParts parts, PartitionNodes nodes, LocalReplica disk) {
    this.self = parts.self().name();
    this.nodes = nodes;
    this.disk = disk;
    this.table = parts.table();
  }

  /** Forgets those of other nodes than these. */
  public void retain(Set<String> reachable) {
    begun.keySet().retainAll(reachable);
  }

  public void take(PartitionMessage.SyncDigest message) {
    PageDigest digest = message.digest();
    List<Put.Item> known = digest.knownTo(table);
    List<Long> missing = digest.without(known);
    begun.put(message.from(), new Begun(digest, known));
    if (missing.isEmpty()) {
      takeRest(message.from(), digest.page());
    } else {
      nodes.send(message.from(), new PartitionMessage.SyncRequest(self, missing));
    }
  }

  public void take(PartitionMessage.SyncPage message) {
    if (message.isRest()) {
      takeRest(message.from(), message.page());
    } else {
      merge(message.from(), message.page());
    }
  }

  /** Does nothing if it does not know the outline: then that is sent again. */
  private void takeRest(String from, Page rest) {
    Begun known = begun.remove(from);
    if (known != null) {
      known.digest().join(known.known(), rest).ifPresent(page -> merge(from, page));
    }
  }

  private void merge(String from, Page page) {
    disk.merges(page);
    boolean follows = disk.state().merge(page);
    disk.others().checkComplete(); // this page may have been the last that was missing
    nodes.send(from, new PartitionMessage.SyncAck(self, disk.others().ownStatus(), follows));
  }
}
