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
 * @param ticket a session for the client, if it can have one
 * @param leaderless whether each node serves all keys of the keyspace, and does not know numbered
 *     writes
 * @param storage empty if a later release has sent a name that this one does not know
 */
public record ClusterMap(
    String keyspace,
    RequestOptions defaults,
    int longestWord,
    long longestCommand,
    String self,
    List<Node> nodes,
    List<String> leaders,
    Optional<SessionTicket> ticket,
    boolean leaderless,
    Optional<Storage> storage) {
  /** The version of the protocol that a client names in {@code MEMDI HELLO}. */
  public static final int VERSION = 5;

  /** The version of release 0.6.0, whose clients can't read the pause of a blocked command. */
  public static final int OLDEST_VERSION = 4;

  /** The first number of a map. A client refuses a map with another one. */
  private static final int FORMAT = 1;

  /** Clients of release 0.6.0 send only the requests that a node of this level knows. */
  private static final int PROTOCOL_LEVEL = 8;

  /** The address of a node for clients. */
  public record Node(String name, String host, int port) {}

  /** How the keyspace keeps its data. */
  public record Storage(Durability durability, EvictionPolicy eviction) {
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
    out.putVarint(FORMAT);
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
    out.putVarint(PROTOCOL_LEVEL);
    out.putOptional(ticket, session -> session.write(out));
    out.putBoolean(leaderless);
    out.putText(storage.orElseThrow().durability.name());
    out.putText(storage.orElseThrow().eviction.text());
    return out.toBytes();
  }

  /** Throws {@link MalformedBytesException}. Ignores what later versions add at the end. */
  public static ClusterMap of(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long format = in.takeVarint();
    if (format != FORMAT) {
      throw new MalformedBytesException("the node's map has the unknown format " + format);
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
    in.takeVarint(); // the protocol level
    Optional<SessionTicket> ticket = in.takeOptional(() -> SessionTicket.read(in));
    boolean leaderless = in.takeBoolean();
    Optional<Storage> storage = Storage.read(in);
    return new ClusterMap(
        keyspace,
        defaults,
        longestWord,
        longestCommand,
        self,
        nodes,
        leaders,
        ticket,
        leaderless,
        storage);
  }
}
