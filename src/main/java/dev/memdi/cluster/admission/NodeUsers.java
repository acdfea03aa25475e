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

  private static final String LINE = "users";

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
    return own == Own.UNKNOWN ? "" : "%s %s %s\n".formatted(LINE, own, refusesStrangers);
  }

  static NodeUsers parse(String handshake) {
    return handshake
        .lines()
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length >= 3 && words[0].equals(LINE))
        .flatMap(words ->
            Arrays.stream(Own.values())
                .filter(own -> own.name().equals(words[1]))
                .map(own -> new NodeUsers(own, Boolean.parseBoolean(words[2]))))
        .findFirst()
        .orElse(UNKNOWN);
  }
}
