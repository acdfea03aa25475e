package dev.memdi.cluster;

import dev.memdi.config.Address;
import java.util.List;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.apache.pekko.cluster.typed.Leave;

/**
 * Changes the membership of Pekko Cluster. Each change only starts here: the view shows when it is
 * complete.
 */
public final class PekkoMembership {
  private final Cluster cluster;
  private final String system;

  public PekkoMembership(ActorSystem<?> system) {
    this.cluster = Cluster.get(system);
    this.system = system.name();
  }

  /**
   * Whether the application has a downing provider, as singletons and sharding need. They rely on
   * Pekko's rules, so memdi must then neither hurry a removal nor merge two memberships. Pekko
   * checks that all members have the same provider.
   */
  public static boolean hasDowningProvider(ActorSystem<?> system) {
    return !system.settings().config().getString("pekko.cluster.downing-provider-class").isEmpty();
  }

  /** The address of this node. */
  public Address self() {
    return Members.address(cluster.selfMember());
  }

  /** Whether this node is in a cluster. */
  public boolean isMember() {
    return !cluster.selfMember().status().equals(MemberStatus.removed());
  }

  /** Whether this node is on its way out of the cluster. */
  public boolean isLeaving() {
    return isMember() && Members.isLeaving(cluster.selfMember().status());
  }

  /** Starts a new cluster with this node as its only member. */
  public void startCluster() {
    cluster.manager().tell(new Join(cluster.selfMember().address()));
  }

  /**
   * Asks a member once to let this node join. The caller has compared their settings. The member's
   * welcome counts whenever it arrives.
   */
  public void join(Address member) {
    cluster.manager().tell(new Join(parse(member.toString())));
    stopJoining();
  }

  /**
   * Ends Pekko's own attempts to join, and restarts its time limit for them. While it tries one
   * member, it ignores the welcome of any other.
   */
  public void stopJoining() {
    cluster.manager().tell(new JoinSeedNodes(List.<org.apache.pekko.actor.Address>of()));
  }

  /** This node leaves the cluster, and then stops. */
  public void leave() {
    cluster.manager().tell(new Leave(cluster.selfMember().address()));
  }

  /**
   * Marks the node at {@code address} as down. It is removed even if it does not answer. If it is
   * alive, it stops as soon as it learns of this.
   */
  public void down(String address) {
    org.apache.pekko.actor.Address node = parse(address);
    // After a merge, two incarnations share an address for a moment. Pekko may hit the live one.
    if (cluster.state().members().count(member -> member.address().equals(node)) <= 1) {
      cluster.manager().tell(new Down(node));
    }
  }

  private org.apache.pekko.actor.Address parse(String address) {
    return AddressFromURIString.parse("pekko://" + system + "@" + address);
  }
}
