package dev.memdi.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.config.Address;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a node's identity and addresses as one of its Pekko Cluster roles. Gossip sends the
 * roles together with the membership, so other nodes know them as soon as they see the member.
 *
 * <pre>
 *   memdi/&lt;incarnation, 16 hex digits&gt;/&lt;name&gt;/&lt;host:port of HTTP, or nothing&gt;
 *     /&lt;host:port for Redis clients, or nothing&gt;/&lt;bytes that its data may take&gt;/&lt;level&gt;
 *     /&lt;no-data, if it holds none&gt;/&lt;bytes that a command may use&gt;
 * </pre>
 *
 * Name and addresses are percent-encoded. Later versions may add fields, which are ignored. Old
 * releases lack up to five of the last ones. Their numbers count as 0, so that such a node is
 * recognised and refused.
 *
 * @param http {@code host:port} of its HTTP edge, if other nodes can use it
 * @param resp {@code host:port} for Redis clients, if it is enabled and known
 * @param memory the bytes that its data may take
 * @param level see {@link ClusterView.Node}
 * @param commandMemory see {@link ClusterView.Node}
 */
public record NodeRole(
    NodeId id,
    Optional<String> http,
    Optional<String> resp,
    long memory,
    int level,
    boolean holdsData,
    long commandMemory) {
  private static final String NO_DATA = "no-data";
  private static final Pattern ENCODED =
      Pattern.compile(
          "memdi/([0-9a-f]{16})/([^/]+)/([^/]*)(?:/([^/]*)(?:/([^/]*)(?:/([^/]*)"
              + "(?:/([^/]*)(?:/([^/]*)(?:/.*)?)?)?)?)?)?");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
  static final List<String> EVERYWHERE = List.of("0.0.0.0", "::", "[::]");

  /**
   * A node with these settings. An edge that listens on all interfaces has the node's host. The
   * address of an edge on any free port is unknown before the node has started, unless it is
   * configured.
   */
  public static NodeRole of(NodeId id, Settings settings) {
    NodeSettings.Http http = settings.node().http();
    NodeSettings.Resp resp = settings.node().resp();
    return new NodeRole(
        id,
        http.enabled() ? reached(http.host(), http.port(), settings) : Optional.empty(),
        resp.enabled()
            ? resp.advertised().or(() -> reached(resp.host(), resp.port(), settings))
            : Optional.empty(),
        settings.limits().memory(),
        ClusterView.Node.LATEST,
        settings.node().holdsData(),
        settings.limits().commandMemory());
  }

  /** The role of a member. Empty if the member is no memdi node. */
  public static Optional<NodeRole> of(Member member) {
    return member.getRoles().stream().flatMap(role -> decode(role).stream()).findFirst();
  }

  static Optional<String> reached(String host, int port, Settings settings) {
    String there = EVERYWHERE.contains(host) ? settings.cluster().host() : host;
    return port == 0 ? Optional.empty() : Optional.of(new Address(there, port).toString());
  }

  /** Reads a member's role. Empty if it is another kind of role, or malformed. */
  public static Optional<NodeRole> decode(String role) {
    Matcher matcher = ENCODED.matcher(role);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    try {
      long incarnation = Long.parseUnsignedLong(matcher.group(1), 16);
      return Optional.of(
          new NodeRole(
              new NodeId(URLDecoder.decode(matcher.group(2), UTF_8), incarnation),
              address(matcher.group(3)),
              address(matcher.group(4)),
              number(matcher.group(5)),
              (int) Math.min(number(matcher.group(6)), Integer.MAX_VALUE),
              !NO_DATA.equals(matcher.group(7)),
              number(matcher.group(8))));
    } catch (IllegalArgumentException e) { // a percent sign without its digits
      return Optional.empty();
    }
  }

  private static long number(@Nullable String field) {
    return field != null && NUMBER.matcher(field).matches() ? Long.parseLong(field) : 0;
  }

  private static Optional<String> address(@Nullable String field) {
    return Optional.ofNullable(field)
        .map(text -> URLDecoder.decode(text, UTF_8))
        .filter(text -> !text.isEmpty());
  }

  /** The value for {@code pekko.cluster.roles}. */
  public String encode() {
    return "memdi/%016x/%s/%s/%s/%s/%s/%s/%s"
        .formatted(
            id.incarnation(),
            URLEncoder.encode(id.name(), UTF_8),
            URLEncoder.encode(http.orElse(""), UTF_8),
            URLEncoder.encode(resp.orElse(""), UTF_8),
            memory,
            level,
            holdsData ? "" : NO_DATA,
            commandMemory);
  }
}
