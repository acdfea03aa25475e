package dev.memdi.node.lookup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.cluster.discovery.NodeSource;
import dev.memdi.config.Address;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/** Reports this node to registries over HTTP. Each answers with all nodes that it knows. */
public final class RegistryClient implements NodeSource, AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Shorter than the time for which discovery trusts an answer. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final long MAX_ANSWER = 8 << 20;
  private static final int MAX_QUOTE = 100;
  private static final String NO_REGISTRY =
      "does not answer like a registry of memdi (%s): check host and port in"
          + " memdi.cluster.registries";

  private final List<Address> registries;
  private final String name;
  private final String clusterName;
  private final String scheme;
  private final Supplier<Optional<SSLContext>> tls;
  private final String nodeName;
  private final String secret;
  private Optional<SSLContext> used;
  private HttpClient http;
  private final Set<Address> asked = ConcurrentHashMap.newKeySet();
  private final Set<Address> askedByAddress = ConcurrentHashMap.newKeySet();

  /**
   * A client of several registries.
   *
   * @param name of this node
   * @param clusterName {@code memdi.cluster.name}; registries answer with the nodes of that name
   * @param tls if the registries use TLS; another one after certificates were replaced
   * @param nodeName the DNS name in the certificate of every node
   * @param secret of a user that may report nodes; may be empty
   */
  public RegistryClient(
      List<Address> registries,
      String name,
      String clusterName,
      Supplier<Optional<SSLContext>> tls,
      String nodeName,
      String secret) {
    this.registries = List.copyOf(registries);
    this.name = name;
    this.clusterName = clusterName;
    this.tls = tls;
    this.nodeName = nodeName;
    this.secret = secret;
    this.used = tls.get();
    this.scheme = used.isPresent() ? "https" : "http";
    this.http = client(used, nodeName);
  }

  private static HttpClient client(Optional<SSLContext> tls, String nodeName) {
    HttpClient.Builder client =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
    tls.ifPresent(context -> {
      SSLParameters parameters = context.getDefaultSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(nodeName)));
      client.sslContext(context).sslParameters(parameters);
    });
    return client.build();
  }

  /** Returns the HTTP client, or a new one if the certificates were replaced. */
  private synchronized HttpClient http() {
    Optional<SSLContext> now = tls.get();
    if (!now.equals(used)) {
      http.shutdown(); // after the requests that have begun
      http = client(now, nodeName);
      used = now;
    }
    return http;
  }

  @Override
  public boolean needsReports() {
    return true;
  }

  @Override
  public void ask(Address address, Optional<String> cluster, Consumer<Answer> receiver) {
    ObjectNode report = JSON.createObjectNode();
    report.put("name", name).put("host", address.host()).put("port", address.port());
    cluster.ifPresent(it -> report.put("cluster", it));
    if (!clusterName.isEmpty()) {
      report.put("clusterName", clusterName);
    }
    for (Address registry : registries) {
      if (asked.add(registry)) { // one request at a time
        var _ =
            send(registry, report.toString())
                .handle((response, failure) -> {
                  asked.remove(registry);
                  receiver.accept(
                      response == null
                          ? Answer.problem(nameOf(registry), describe(failure))
                          : read(nameOf(registry), response));
                  return response;
                });
      }
    }
  }

  /**
   * A registry with a second certificate presents its node certificate only for the server name
   * {@code nodeName}. The JDK's client sends this server name only to an IP address. So that is
   * tried if TLS fails with a host name.
   */
  private CompletableFuture<HttpResponse<String>> send(Address registry, String report) {
    if (askedByAddress.contains(registry)) {
      return sendByAddress(registry, report);
    }
    return post(registry, report)
        .exceptionallyCompose(failure ->
            causes(failure).stream().anyMatch(SSLHandshakeException.class::isInstance)
                ? sendByAddress(registry, report)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<HttpResponse<String>> sendByAddress(Address registry, String report) {
    askedByAddress.remove(registry);
    return CompletableFuture.supplyAsync(() -> resolved(registry), Thread::startVirtualThread)
        .thenCompose(address -> post(address, report))
        .thenApply(response -> {
          askedByAddress.add(registry);
          return response;
        });
  }

  private static Address resolved(Address registry) {
    try {
      return new Address(InetAddress.getByName(registry.host()).getHostAddress(), registry.port());
    } catch (UnknownHostException e) { // the request reports it
      return registry;
    }
  }

  private CompletableFuture<HttpResponse<String>> post(Address registry, String report) {
    HttpRequest request = request(registry, report);
    return CompletableFuture.supplyAsync( // sendAsync would complete in the common pool
        () -> {
          try {
            return http().send(request, BodyHandlers.limiting(BodyHandlers.ofString(), MAX_ANSWER));
          } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
          }
        },
        Thread::startVirtualThread);
  }

  private HttpRequest request(Address registry, String report) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(scheme + "://" + registry + "/registry"))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(report));
    return (secret.isEmpty() ? request : request.header("Authorization", "Bearer " + secret))
        .build();
  }

  private static String nameOf(Address registry) {
    return "registry " + registry;
  }

  static NodeSource.Answer read(String registry, HttpResponse<String> response) {
    int status = response.statusCode();
    if (status == 401 || status == 403) {
      return Answer.problem(
          registry,
          "rejects this node (HTTP %d): set memdi.cluster.registry-secret to the secret of a user"
                  .formatted(status)
              + " with the role operator");
    }
    if (status != 200) {
      return Answer.problem(
          registry, NO_REGISTRY.formatted("HTTP " + status + ", " + quote(response.body())));
    }
    try {
      JsonNode nodes = JSON.readTree(response.body()).path("nodes");
      List<Address> addresses = new ArrayList<>();
      for (JsonNode node : nodes) {
        addresses.add(
            Address.parse(
                    new Address(node.path("host").asText(), node.path("port").asInt()).toString())
                .orElseThrow(() -> new IllegalArgumentException(node.toString())));
      }
      return nodes.isArray()
          ? Answer.of(registry, addresses)
          : Answer.problem(registry, NO_REGISTRY.formatted(quote(response.body())));
    } catch (JsonProcessingException | IllegalArgumentException e) {
      return Answer.problem(registry, NO_REGISTRY.formatted(quote(response.body())));
    }
  }

  /** The beginning of a text that may be anything, on one line. */
  private static String quote(String text) {
    String line = text.strip().replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]+", " ");
    return "\"%s\""
        .formatted(line.length() > MAX_QUOTE ? line.substring(0, MAX_QUOTE) + "…" : line);
  }

  private static List<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(10).toList();
  }

  private static String describe(Throwable failure) {
    List<Throwable> causes = causes(failure);
    if (causes.stream().anyMatch(UnresolvedAddressException.class::isInstance)) {
      return "its host name has no address: check memdi.cluster.registries";
    }
    for (Throwable cause : causes) {
      if (cause instanceof HttpTimeoutException) {
        return "no answer within " + TIMEOUT.toSeconds() + " s: can this machine reach it?";
      }
      if (cause instanceof SSLException) {
        return "TLS fails (%s): with memdi.tls, nodes use TLS for registries too"
            .formatted(cause.getMessage());
      }
      if (cause instanceof ConnectException) {
        return "nothing listens there: is it running, and are host and port right?";
      }
    }
    return NO_REGISTRY.formatted(String.valueOf(failure.getMessage()));
  }

  @Override
  public synchronized void close() {
    http.shutdownNow();
  }
}
