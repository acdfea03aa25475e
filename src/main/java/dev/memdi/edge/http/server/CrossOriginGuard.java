package dev.memdi.edge.http.server;

import dev.memdi.config.NodeSettings;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import io.netty.resolver.HostsFileEntriesProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Rejects requests that a browser sends for a web page of another site. Without it, any page can
 * write to a node that its reader's machine reaches.
 *
 * <p>Browsers name the page's site in {@code Origin} and {@code Sec-Fetch-Site}. Neither helps
 * against DNS rebinding, where the page's own host name suddenly resolves to the node's address:
 * only the {@code Host} header shows that. Clients other than browsers send none of these headers
 * but {@code Host}.
 */
public final class CrossOriginGuard {
  /** The last part of an IPv4 address in any notation; no domain name ends like this. */
  private static final Pattern NUMBER = Pattern.compile("(?:.*\\.)?(?:\\d+|0x[0-9a-f]*)");

  private static final String SETTING = "memdi.node.http.allowed-hosts";

  private final Set<String> allowed;
  private final Set<String> local;
  private final boolean checksHost;

  /** Caches the last valid {@code Host}, since nearly all requests have the same. */
  private volatile String lastAllowed = "";

  /**
   * Creates a guard.
   *
   * @param allowed names of this node whose web pages may use it
   * @param local further names that requests may be addressed to
   * @param checksHost whether requests that are addressed to any other name are rejected
   */
  CrossOriginGuard(Set<String> allowed, Set<String> local, boolean checksHost) {
    this.allowed = Set.copyOf(allowed);
    this.local = Set.copyOf(local);
    this.checksHost = checksHost;
  }

  /** Guards a node with these settings. */
  public static CrossOriginGuard of(NodeSettings.Http http) {
    Set<String> allowed = new HashSet<>();
    http.allowedHosts().forEach(name -> allowed.add(Authority.parse(name).host()));
    InetSocketAddress address = new InetSocketAddress(http.host(), http.port());
    boolean loopback = !address.isUnresolved() && address.getAddress().isLoopbackAddress();
    if (!loopback) {
      return new CrossOriginGuard(allowed, Set.of(), false);
    }
    // names in the hosts file can't be rebound, since they are not looked up in DNS
    Set<String> local = new HashSet<>();
    var hosts = HostsFileEntriesProvider.parser().parseSilently();
    addNames(hosts.ipv4Entries(), local);
    addNames(hosts.ipv6Entries(), local);
    local.add(http.host().toLowerCase(Locale.ROOT));
    return new CrossOriginGuard(allowed, local, true);
  }

  /** Leaves out names that map to 0.0.0.0, which ad blockers add in large numbers. */
  private static void addNames(Map<String, List<InetAddress>> hosts, Set<String> names) {
    hosts.forEach((name, addresses) -> {
      if (!addresses.getFirst().isAnyLocalAddress()) {
        names.add(name);
      }
    });
  }

  /** Rejects {@code request} if it comes from a web page of another site. */
  void check(HttpRequest request) {
    Optional<String> host = header(request, "Host");
    if (checksHost && host.isPresent() && !host.get().equals(lastAllowed)) {
      String name = Authority.parse(host.get()).host();
      if (!isAllowed(name)) {
        throw foreign(
            "'%s' is not a name of this node; if it is, add it to %s".formatted(name, SETTING));
      }
      lastAllowed = host.get();
    }
    String site = header(request, "Sec-Fetch-Site").orElse("");
    if (site.equals("same-origin")) {
      return; // trust the browser: a proxy may have changed Host
    }
    Optional<String> origin = header(request, "Origin");
    if (origin.isPresent()) {
      Origin page = Origin.parse(origin.get());
      if (allowed.contains(page.authority().host())) {
        return;
      }
      if (host.isEmpty() || !page.isAt(Authority.parse(host.get()))) {
        throw foreign(
            "web pages of '%s' may not use this node; %s lists the hosts whose pages may"
                .formatted(origin.get(), SETTING));
      }
    }
    if (site.equals("cross-site") && !isNavigation(request)) {
      throw foreign("web pages of other sites may not use this node");
    }
  }

  /** Whether only the owner of this machine or network can make this name resolve to the node. */
  private boolean isAllowed(String host) {
    return host.indexOf('.') < 0 // not in the public DNS; proxies make such names up
        || host.startsWith("[")
        || host.endsWith(".localhost")
        || host.endsWith(".internal") // reserved for private use, as in host.docker.internal
        || NUMBER.matcher(host).matches()
        || allowed.contains(host)
        || local.contains(host);
  }

  /** Whether the user followed a link; the page with the link can't read the response. */
  private static boolean isNavigation(HttpRequest request) {
    return request.method().isSafe()
        && header(request, "Sec-Fetch-Mode").filter("navigate"::equals).isPresent()
        && header(request, "Sec-Fetch-Dest").filter("document"::equals).isPresent();
  }

  private static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value).filter(value -> !value.isEmpty());
  }

  private static Rejection foreign(String detail) {
    return new Rejection(ProblemType.FOREIGN_ORIGIN, detail);
  }

  /** Where a web page comes from, as in {@code https://example.com:8443}, or {@code null}. */
  private record Origin(String scheme, Authority authority) {
    static Origin parse(String text) {
      int end = text.indexOf("://");
      return end < 0
          ? new Origin("", new Authority("", OptionalInt.empty()))
          : new Origin(text.substring(0, end), Authority.parse(text.substring(end + 3)));
    }

    /** Ignores the scheme, since a proxy may terminate TLS. */
    boolean isAt(Authority host) {
      int standard = scheme.equals("https") ? 443 : 80;
      return !authority.host().isEmpty()
          && authority.host().equals(host.host())
          && authority.port().orElse(standard) == host.port().orElse(standard);
    }
  }

  /**
   * A host and, where it is given, a port, as in the {@code Host} header. The host is in lower case
   * and without the dot that may end a name; an IPv6 address keeps its brackets.
   */
  private record Authority(String host, OptionalInt port) {

    /** Reads {@code text}; what follows the host and is no port is part of the host. */
    static Authority parse(String text) {
      int colon = text.lastIndexOf(':');
      String digits = text.substring(colon + 1);
      boolean hasPort = colon > text.lastIndexOf(']') && digits.matches("\\d{1,5}");
      String host = (hasPort ? text.substring(0, colon) : text).toLowerCase(Locale.ROOT);
      return new Authority(
          host.endsWith(".") ? host.substring(0, host.length() - 1) : host,
          hasPort ? OptionalInt.of(Integer.parseInt(digits)) : OptionalInt.empty());
    }
  }
}
