package dev.memdi.cluster.admission;

import dev.memdi.cluster.admission.NodeUsers.Own;
import dev.memdi.config.SecretSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps new nodes out of a cluster with users if they prove no secret, or lack its file of users.
 * It believes their handshakes, so it stops accidents only. A node that any member knows is no
 * stranger, since one member may have been down while it joined.
 *
 * @param witnesses the handshakes that say which nodes the cluster knows
 */
record Strangers(List<Handshake> witnesses) {
  /** Why {@code member} refuses {@code node}, and what to do about it; empty if it does not. */
  Optional<String> refusal(Handshake member, Handshake node) {
    if (!member.isConfirmed() || !member.identity().hasCluster()) {
      return Optional.empty();
    }
    boolean isOpenDoor = node.users().own() == Own.NOTHING && member.users().own() == Own.FILE;
    // No directory records the nodes without data, and they must be able to restart.
    boolean isUnproven = member.users().refusesStrangers() && node.holdsData();
    if ((!isOpenDoor && !isUnproven)
        || isKnown(member, known -> known.of(node.identity()).isPresent())) {
      return Optional.empty();
    }
    if (isOpenDoor) {
      return Optional.of(
          "the cluster has a file of users, and it has none, so it would let everyone in. Give it"
              + " the configuration of the other nodes (--config, memdi.access.file), or set"
              + " memdi.access.anonymous = none");
    }
    return isKnown(member, known -> known.knowsName(node.name()))
        ? Optional.empty()
        : Optional.of(
            "the cluster has users but no secret that it could prove, so a new node can only"
                + " replace one of the same name. To add nodes, "
                + SecretSettings.SWITCH_OVER);
  }

  private boolean isKnown(Handshake member, Predicate<Identity> knows) {
    return witnesses.stream()
        .anyMatch(each -> each.cluster().equals(member.cluster()) && knows.test(each.identity()));
  }
}
