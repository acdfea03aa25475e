package dev.memdi.cluster.admission;

import java.util.Arrays;

/**
 * What a node's handshake says about its users, from which {@link Strangers} decides.
 *
 * @param refusesStrangers whether it asks clients for a password, but other nodes for no proof
 */
public record NodeUsers(Own own, boolean refusesStrangers) {
  /** memdi 0.6.0 does not say. */
  public static final NodeUsers UNKNOWN = new NodeUsers(Own.UNKNOWN, false);

  /** What the node's own configuration asks of clients. */
  public enum Own {
    UNKNOWN,
    /** Only the cluster's users, if there are any, keep clients out. */
    NOTHING,
    /** It has no file, but admits no anonymous client. */
    ANY_USER,
    FILE
  }

  String line() {
    return own == Own.UNKNOWN ? "" : "users %s %s\n".formatted(own, refusesStrangers);
  }

  static NodeUsers parse(String handshake) {
    return Arrays.stream(Own.values())
        .filter(own -> handshake.contains("\nusers " + own + " "))
        .map(own -> new NodeUsers(own, handshake.contains("\nusers " + own + " true")))
        .findFirst()
        .orElse(UNKNOWN);
  }
}
