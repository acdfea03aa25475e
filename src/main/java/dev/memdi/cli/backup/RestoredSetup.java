package dev.memdi.cli.backup;

import dev.memdi.access.Secrets;
import dev.memdi.access.UserRules;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.admin.AdminCommand.ChangeUser;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.security.ClusterUsers;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Gives an unused cluster the settings, quotas and users of a backup, and lists what it leaves out.
 * It replaces nothing that the cluster has of its own.
 */
final class RestoredSetup implements AutoCloseable {
  /** An admin for one restore whose users would lock its own requests out. */
  private static final String OWN_USER = "memdi-restore";

  private final SetupJson wanted;
  private final SetupJson present;
  private final boolean applies;
  private final boolean mayBeOpen;
  private final ProgressPrinter progress;
  private NodeClient node;
  private boolean hasOwnUser;

  /**
   * Changes nothing, and throws if the keys of a closed cluster would be open to everybody.
   *
   * @param hasKeys whether any keyspace has keys
   */
  RestoredSetup(
      NodeClient node,
      SetupJson wanted,
      BooleanSupplier hasKeys,
      boolean mayBeOpen,
      ProgressPrinter progress)
      throws IOException {
    this.node = node;
    this.wanted = wanted;
    this.mayBeOpen = mayBeOpen;
    this.progress = progress;
    this.present = wanted.isInitial() ? wanted : SetupChanges.read(node);
    this.applies =
        present.known() && !present.cluster().equals(wanted.cluster()) && !hasKeys.getAsBoolean();
    if (!(applies && SetupChanges.closesDefault(wanted.users()))) {
      requireClosed(present);
    }
  }

  private void requireClosed(SetupJson cluster) throws UnfitException {
    if (wanted.closed() && !cluster.closed() && !mayBeOpen) {
      throw new UnfitException(
          "the keys are from a cluster that needs a password, and %s needs none"
              .formatted(node.reached()),
          "Give it users first, as with MEMDI_ADMIN_SECRET, or add --open");
    }
  }

  /** Applies the settings and users. Returns the client for all further requests. */
  NodeClient beforeKeys() throws IOException, InterruptedException {
    if (wanted.isInitial()) {
      return node;
    }
    apply(new SetupChanges(node, wanted, present).ofSettings(), applies);
    boolean addsUsers = applies && (present.closed() || !mayBeOpen);
    String user = SetupChanges.userOf(node);
    if (addsUsers && user.equals(UserRules.DEFAULT) && lacksDefault()) {
      useOwnUser();
      user = OWN_USER;
    }
    apply(new SetupChanges(node, wanted, present).ofUsers(user), addsUsers);
    if (wanted.closed() && !SetupChanges.closesDefault(wanted.users())) {
      progress.print(
          wanted.users().isEmpty()
              ? "memdi: left out: all users, since no admin made the backup"
              : "memdi: left out: the users of a user file; copy that file");
    }
    requireClosed(SetupChanges.read(node));
    return node;
  }

  private boolean lacksDefault() {
    return wanted.users().filter(users -> users.containsKey(UserRules.DEFAULT)).isPresent()
        && present.users().filter(users -> !users.containsKey(UserRules.DEFAULT)).isPresent();
  }

  private void useOwnUser() throws IOException {
    String secret = Secrets.generate();
    List<String> rules = List.of("reset", "on", ">" + secret, "role=admin");
    try {
      new ClusterUsers(node).change(OWN_USER, rules, ChangeUser.Expected.ANY);
    } catch (NodeClient.RefusedException e) {
      throw new UnfitException(
          "%s takes no users (%s)".formatted(node.reached(), e.getMessage()),
          "To restore the keys without them, add --open");
    }
    node = node.as(OWN_USER, secret);
    hasOwnUser = true;
  }

  /** Applies the quotas. The keys may exceed one that was lowered. */
  void afterKeys() throws IOException, InterruptedException {
    if (!wanted.isInitial()) {
      apply(new SetupChanges(node, wanted, SetupChanges.read(node)).ofQuotas(), applies);
    }
  }

  private void apply(List<SetupChanges.Change> changes, boolean may)
      throws IOException, InterruptedException {
    for (SetupChanges.Change change : changes) {
      if (may && change.adds()) {
        progress.print(
            change.apply().map("memdi: left out: "::concat).orElse("restored: " + change.name()));
      } else if (!change.removes()) {
        progress.print("memdi: left out: " + change.name());
      }
    }
  }

  @Override
  public void close() {
    if (hasOwnUser) {
      try {
        new ClusterUsers(node).remove(OWN_USER);
      } catch (IOException e) {
        progress.print(
            "memdi: warning: user %s may be left, without a known secret: %s"
                .formatted(OWN_USER, NodeUrl.reason(e)));
      }
      progress.print("From now on, set MEMDI_USER and MEMDI_SECRET as for the old cluster");
    }
  }
}
