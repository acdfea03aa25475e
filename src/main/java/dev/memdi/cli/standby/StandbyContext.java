package dev.memdi.cli.standby;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.cli.archive.ArchiverLog;
import dev.memdi.cli.backup.SetupChanges;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.migration.ImportWriter;
import dev.memdi.cli.migration.RemoteKeyspace;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.config.LiveSettings;
import dev.memdi.recovery.archive.ArchivedSetups;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the parts of one command share.
 *
 * @param run a random ID of the command
 * @param cluster the ID of the archive's cluster
 * @param mayBeOpen whether the keys of a closed cluster may go into an open one
 */
record StandbyContext(
    ArchiveStore store,
    NodeClient node,
    String run,
    String cluster,
    boolean mayBeOpen,
    Path scratch,
    ArchiverLog log,
    ProgressPrinter progress) {
  /** The command must not go on. */
  static final class EndedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final boolean isPromoted;

    EndedException(boolean isPromoted, String message) {
      super(message);
      this.isPromoted = isPromoted;
    }
  }

  void print(String line) {
    log.print(line);
  }

  EndedException promoted() {
    return new EndedException(
        true, node.reached() + " is promoted, and follows no archive any more");
  }

  /** The last setup in the archive. */
  SetupJson wanted() throws IOException {
    return SetupJson.parse(new ArchivedSetups(store).at(Long.MAX_VALUE));
  }

  /** The value of the setting that makes a standby; empty if the cluster has never been one. */
  static Optional<Boolean> isStandby(SetupJson setup) {
    return Optional.ofNullable(setup.settings().get(LiveSettings.STANDBY))
        .map("yes"::equalsIgnoreCase);
  }

  void setStandby(boolean isOne) throws IOException, InterruptedException {
    Retry.FOR_A_MINUTE.run(
        () -> SetupChanges.set(node, LiveSettings.STANDBY, Optional.of(isOne ? "yes" : "no")));
  }

  void requireClosed(SetupJson wanted, SetupJson present) {
    if (wanted.closed() && !present.closed() && !mayBeOpen) {
      throw new EndedException(
          false,
          "the archive is of a cluster that needs a password, and %s needs none. Give it an admin for this command, as with MEMDI_ADMIN_SECRET, or add --open"
              .formatted(node.reached()));
    }
  }

  /**
   * Gives the standby the source's users and settings. Quotas wait for the promotion, since the
   * writes of a point may exceed them on the way.
   */
  void applySetup(boolean withQuotas) throws IOException, InterruptedException {
    SetupJson wanted = wanted();
    SetupJson present = SetupChanges.read(node);
    requireClosed(wanted, present);
    if (!wanted.known()) {
      return;
    }
    if (!withQuotas) {
      wanted.quotas().replaceAll((_, _) -> KeyspacesJson.Limits.NONE);
    }
    var all = new SetupChanges(node, wanted, present);
    List<SetupChanges.Change> changes = new ArrayList<>(all.ofUsers(SetupChanges.userOf(node)));
    changes.addAll(all.ofSettings());
    changes.addAll(all.ofQuotas());
    for (SetupChanges.Change change : changes) {
      follow(change);
    }
    if (wanted.closed() && wanted.users().isEmpty()) {
      print("warning: the archive has no users, since its archiver is no admin");
    }
  }

  void follow(SetupChanges.Change change) throws IOException, InterruptedException {
    print(change.apply().map("warning: left out: "::concat).orElse("followed: " + change.name()));
  }

  /** Empties the markers, which an interrupted promotion may have left. */
  void unmark() throws IOException {
    for (KeyspacesJson.Entry keyspace : keyspaces().values()) {
      if (!keyspace.isLeaderless()) {
        ImportWriter writer = Marker.writer(new RemoteKeyspace(node, keyspace));
        if (!Marker.of(writer).cluster().isEmpty()) {
          writer.unmark();
        }
      }
    }
  }

  /** The keyspaces of the standby, by their names. */
  Map<String, KeyspacesJson.Entry> keyspaces() throws IOException {
    return node.get(Endpoint.KEYSPACES.with("?timeout=15s")).keyspaces().stream()
        .collect(Collectors.toMap(KeyspacesJson.Entry::keyspace, it -> it));
  }
}
