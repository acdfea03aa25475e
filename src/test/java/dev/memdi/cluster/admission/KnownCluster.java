package dev.memdi.cluster.admission;

import dev.memdi.api.ClusterView;
import org.apache.pekko.actor.typed.ActorSystem;

/** Gives a cluster's ID to an actor system that runs no node. */
public final class KnownCluster {
  private KnownCluster() {}

  public static void in(ActorSystem<?> system) {
    AdmissionStatus.of(system).seals().update(Identity.NONE.inCluster("c1"), ClusterView.EMPTY);
  }
}
