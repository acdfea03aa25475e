package dev.memdi.cluster.admission;

import dev.memdi.api.NodeId;
import java.util.Comparator;
import java.util.Optional;

/**
 * A node's description of itself, from which another node decides whether to work with it.
 *
 * @param clusterName its {@code memdi.cluster.name}
 * @param started when its process started, by its wall clock
 * @param identity the directory's ID and version are on disk before a node reports them
 * @param holdsData false if it counts in no majority
 */
public record Handshake(
    NodeId process,
    String address,
    String clusterName,
    long started,
    Stage stage,
    Identity identity,
    boolean holdsData,
    NodeUsers users) {
  private static final String NO_DATA = "no-data";

  /** A node only moves on to later stages. */
  public enum Stage {
    /** It has not touched its data yet. */
    WAITING,
    /** It takes part in its cluster. */
    ADMITTED,
    /** A majority of the expected nodes has agreed with it at some time since its start. */
    CONFIRMED,
    /** It stops. */
    REFUSED
  }

  /** Of two processes with the same directory, the greater one keeps running. */
  static final Comparator<Handshake> RANK =
      Comparator.<Handshake, Identity.Version>comparing(node -> node.identity.version())
          .thenComparing(Handshake::stage)
          .thenComparing(node -> !node.hasMoved())
          .thenComparing(Handshake::process);

  String name() {
    return process.name();
  }

  String cluster() {
    return identity.cluster();
  }

  boolean isConfirmed() {
    return stage == Stage.CONFIRMED;
  }

  /** Whether its directory was last used at another address. */
  boolean hasMoved() {
    return !identity.address().isEmpty() && !identity.address().equals(address);
  }

  /** Whether both have an ID of their cluster, and these differ. */
  boolean isOfOtherCluster(Handshake other) {
    return identity.hasCluster()
        && other.identity.hasCluster()
        && !cluster().equals(other.cluster());
  }

  /** Whether the two directories have worked together before, or with the same third one. */
  boolean hasMet(Handshake other) {
    return identity.of(other.identity).isPresent()
        || other.identity.of(identity).isPresent()
        || identity.known().stream()
            .anyMatch(each -> other.identity.knowsDirectory(each.directory()));
  }

  Handshake with(Stage now, Identity changed) {
    return new Handshake(process, address, clusterName, started, now, changed, holdsData, users);
  }

  Handshake with(NodeUsers now) {
    return new Handshake(process, address, clusterName, started, stage, identity, holdsData, now);
  }

  /**
   * A handshake on the wire. It is sent as text:
   *
   * <pre>
   *   hello 4 2 asks n2 77c1e0aa41b3905d 10.0.0.2:25521 1766205000000 CONFIRMED shop
   *   users FILE false
   *   (the lines of the identity)
   * </pre>
   *
   * @param number grows with each change of the handshake that others have to know
   * @param seen the latest number of the receiver that the sender has, or 0
   * @param asks whether the sender wants an answer
   */
  record Message(long number, long seen, boolean asks, Handshake handshake) {

    String text() {
      return String.join(
              " ",
              "hello",
              Long.toString(number),
              Long.toString(seen),
              asks ? "asks" : "answers",
              handshake.name(),
              Long.toHexString(handshake.process.incarnation()),
              handshake.address,
              Long.toString(handshake.started),
              handshake.stage.name(),
              handshake.clusterName)
          + (handshake.holdsData ? "" : " " + NO_DATA)
          + "\n"
          + handshake.users.line()
          + handshake.identity.text();
    }

    /** Empty if this release does not know such a message. */
    static Optional<Message> parse(String text) {
      String[] words = text.lines().findFirst().orElse("").split(" ", -1);
      if (words.length < 10 || !words[0].equals("hello")) {
        return Optional.empty();
      }
      try {
        NodeId process = new NodeId(words[4], Long.parseUnsignedLong(words[5], 16));
        long started = Long.parseLong(words[7]);
        Stage stage = Stage.valueOf(words[8]);
        boolean holdsData = words.length == 10 || !words[10].equals(NO_DATA);
        return Identity.parse(text)
            .map(identity ->
                new Message(
                    Long.parseLong(words[1]),
                    Long.parseLong(words[2]),
                    words[3].equals("asks"),
                    new Handshake(
                        process,
                        words[6],
                        words[9],
                        started,
                        stage,
                        identity,
                        holdsData,
                        NodeUsers.parse(text))));
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }
  }
}
