package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A keyspace and the nodes that serve it, as one node knows them.
 *
 * @param defaults the options of requests that choose none
 * @param longestWord the maximum number of bytes of one argument of a command
 * @param longestCommand the maximum number of bytes of all its arguments
 * @param self the name of the node that has sent this map
 * @param nodes the nodes that clients can reach
 * @param leaders for each shard the name of the node that leads it, or empty if that is unknown
 * @param level the features of the node beyond its version, such as {@link #WATCHES}
 * @param ticket a session for the client, if it can have one
 * @param leaderless whether each node serves all keys of the keyspace, and does not know numbered
 *     writes
 * @param storage empty from a node of release 0.3 or earlier
 */
public record ClusterMap(
    String keyspace,
    RequestOptions defaults,
    int longestWord,
    long longestCommand,
    String self,
    List<Node> nodes,
    List<String> leaders,
    int level,
    Optional<SessionTicket> ticket,
    boolean leaderless,
    Optional<Storage> storage) {
  /** The version of the protocol. Client and node need the same one. */
  public static final int VERSION = 1;

  /** A client sends this instead of {@link #VERSION} if it supports leaderless keyspaces. */
  public static final int VERSION_WITH_LEADERLESS = 2;

  /** A client sends this if it also knows {@link dev.memdi.api.Cause#EVICTED}. */
  public static final int VERSION_WITH_EVICTIONS = 3;

  /**
   * A client sends this if it follows reshardings. The maps of other clients keep the initial
   * number of shards.
   */
  public static final int VERSION_WITH_GENERATIONS = 4;

  /** The lowest protocol level of a node that answers a {@link ChangesRequest}. */
  public static final int WATCHES = 1;

  /** The lowest protocol level of a node that answers a {@link QuorumReadRequest}. */
  public static final int QUORUM_READS = 2;

  /** The lowest protocol level of a node that answers a {@link NumberedRequest}. */
  public static final int SESSIONS = 3;

  /** The lowest protocol level of a node that serves clients in keyspaces without leaders. */
  public static final int LEADERLESS = 4;

  /** The lowest protocol level of a node that changes hashes and sets for clients. */
  public static final int COLLECTIONS = 5;

  /** The lowest protocol level of a node that runs Redis commands for clients. */
  public static final int COMMANDS = 6;

  /** The lowest protocol level of a node that lets a client's request wait for a long command. */
  public static final int LONG_COMMANDS = 7;

  /** The lowest protocol level of a node that tells a watch which shards to read. */
  public static final int GENERATIONS = 8;

  /** The address of a node for clients. */
  public record Node(String name, String host, int port) {}

  /** How the keyspace keeps its data. */
  public record Storage(Durability durability, EvictionPolicy eviction) {
    /** Empty if a later version has sent a name that this one does not know. */
    private static Optional<Storage> read(ByteReader in) {
      String durability = in.takeText();
      Optional<EvictionPolicy> eviction = EvictionPolicy.of(in.takeText());
      return Stream.of(Durability.values())
          .filter(known -> known.name().equals(durability))
          .findFirst()
          .flatMap(known -> eviction.map(policy -> new Storage(known, policy)));
    }
  }

  public ClusterMap {
    nodes = List.copyOf(nodes);
    leaders = List.copyOf(leaders);
  }

  public Optional<Node> node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }

  public Bytes toBytes() {
    ByteWriter out = new ByteWriter();
    out.putVarint(VERSION);
    out.putText(keyspace);
    defaults.write(out);
    out.putVarint(longestWord);
    out.putVarint(longestCommand);
    out.putText(self);
    out.putVarint(nodes.size());
    for (Node node : nodes) {
      out.putText(node.name());
      out.putText(node.host());
      out.putVarint(node.port());
    }
    out.putList(leaders, out::putText);
    out.putVarint(level);
    if (level >= SESSIONS) {
      out.putOptional(ticket, session -> session.write(out));
    }
    if (level >= LEADERLESS) {
      out.putBoolean(leaderless);
    }
    if (level >= LONG_COMMANDS && storage.isPresent()) {
      out.putText(storage.get().durability.name());
      out.putText(storage.get().eviction.text());
    }
    return out.toBytes();
  }

  /** Throws {@link MalformedBytesException}. Ignores what later versions add at the end. */
  public static ClusterMap of(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long version = in.takeVarint();
    if (version != VERSION) {
      throw new MalformedBytesException(
          "the node speaks version %d, this client version %d".formatted(version, VERSION));
    }
    String keyspace = in.takeText();
    RequestOptions defaults = RequestOptions.read(in);
    int longestWord = (int) in.takeUpTo(Integer.MAX_VALUE, "the longest argument");
    long longestCommand = in.takeUpTo(Long.MAX_VALUE, "the longest command");
    String self = in.takeText();
    List<Node> nodes =
        in.takeList(
            "nodes",
            () -> new Node(in.takeText(), in.takeText(), (int) in.takeUpTo(65_535, "a port")));
    List<String> leaders = in.takeList("shards", in::takeText);
    int level = in.remaining() == 0 ? 0 : (int) in.takeUpTo(Integer.MAX_VALUE, "a level");
    Optional<SessionTicket> ticket =
        level >= SESSIONS ? in.takeOptional(() -> SessionTicket.read(in)) : Optional.empty();
    boolean leaderless = level >= LEADERLESS && in.takeBoolean();
    Optional<Storage> storage =
        level >= LONG_COMMANDS && in.remaining() > 0 ? Storage.read(in) : Optional.empty();
    return new ClusterMap(
        keyspace,
        defaults,
        longestWord,
        longestCommand,
        self,
        nodes,
        leaders,
        level,
        ticket,
        leaderless,
        storage);
  }
}
