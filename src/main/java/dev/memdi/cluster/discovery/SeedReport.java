package dev.memdi.cluster.discovery;

import dev.memdi.cluster.transport.ProbeConnection;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Describes for an operator which seeds a node waits for. */
record SeedReport(Address self, List<Address> seeds) {

  SeedReport {
    seeds = List.copyOf(seeds);
  }

  List<Address> others() {
    return seeds.stream().filter(seed -> !seed.equals(self)).toList();
  }

  /**
   * @param member whether this node is in a cluster, but alone
   * @param answers the result of a connection to each of the others
   * @param inCluster the seeds that have reported that they are in a cluster
   */
  String text(
      boolean member,
      Duration waited,
      Map<Address, ProbeConnection.Event> answers,
      Set<Address> inCluster) {
    StringBuilder text = new StringBuilder();
    text.append("this node, ").append(self);
    text.append(member ? ", has been alone for " : ", has been waiting to join for ");
    text.append(waited.toSeconds()).append(" s; memdi.cluster.seeds:");
    for (Address seed : others()) {
      text.append("\n  ").append(seed);
      if (!member && seed.equals(seeds.getFirst())) {
        text.append(" (the first, which starts a new cluster)");
      }
      ProbeConnection.Event answer = answers.get(seed);
      if (!member && inCluster.contains(seed) && answer instanceof ProbeConnection.Event.Opened) {
        text.append(": answers, and is in a cluster");
      } else {
        text.append(": ").append(answer == null ? "no answer" : describe(member, answer));
      }
    }
    return text.toString();
  }

  private String describe(boolean member, ProbeConnection.Event answer) {
    return switch (answer) {
      case ProbeConnection.Event.Opened opened ->
          member
              ? "answers, but is not in the same cluster yet; if it stays in another one, restart"
                  + " this node"
              : "accepts connections, but has reported no cluster yet; it is starting or busy, or"
                  + " can't reach this node at "
                  + self
                  + " (memdi.cluster.host, port)";
      case ProbeConnection.Event.Lost lost -> "closes the connection; is it a memdi node?";
      case ProbeConnection.Event.Failed failed ->
          switch (failed.failure()) {
            case REFUSED -> "connection refused; start that node, or correct the list";
            case UNRESOLVED ->
                "the host name can't be resolved; correct the list, or the name service";
            case UNREACHED -> "no answer; is the machine up, and does a firewall block the port?";
          };
    };
  }
}
