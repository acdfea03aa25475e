package dev.memdi.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** An HTTP client for a cluster, for the commands that ask any of its nodes. */
public final class NodeClient {
  /** The header with the causal context of a key. */
  public static final String CONTEXT = "Memdi-Context";

  static final JsonMapper JSON = new JsonMapper();

  private static final int CONNECT_MILLIS = 5_000;

  /** Longer than a node waits for a slow shard before it reports an error. */
  private static final int READ_MILLIS = 60_000;

  private final List<URI> nodes;
  private final NodeAuthentication user;
  private final ClusterTls tls;
  private final Map<String, String> commonHeaders = new ConcurrentHashMap<>();
  private int readMillis = READ_MILLIS;
  private volatile int current; // the node that was reached last

  /**
   * @param nodes of one cluster; the first one that can be reached gets the requests
   */
  NodeClient(List<URI> nodes, NodeAuthentication user, ClusterTls tls) {
    this.nodes = List.copyOf(nodes);
    this.user = user;
    this.tls = tls;
  }

  /** The node that was reached last, or else the first one. */
  public URI reached() {
    return nodes.get(current);
  }

  /** Makes the next request begin at another node. */
  public void useNextNode() {
    current = (current + 1) % nodes.size();
  }

  /** Makes all further requests count all databases, and name keys as they are stored. */
  public void useAllDatabases() {
    commonHeaders.put("Memdi-Databases", "all");
  }

  /** Makes all further writes those of a standby, or ordinary ones again. */
  public void writeAsStandby(boolean standby) {
    commonHeaders.compute("Memdi-Standby", (_, _) -> standby ? "yes" : null);
  }

  /** Returns a client of the same nodes for another user. */
  public NodeClient as(String name, String secret) {
    NodeClient other = new NodeClient(nodes, NodeAuthentication.basic(name, secret), tls);
    other.commonHeaders.putAll(commonHeaders);
    return other;
  }

  /** Executes {@link Operation.Steps} at the same time, and returns the outcome of each. */
  public List<Outcome> execute(String keyspace, List<? extends Operation> writes)
      throws IOException {
    ByteWriter out = new ByteWriter();
    writes.forEach(write -> OperationCodec.write(write, out));
    String query = ClusterCommand.query(Map.of("keyspace", keyspace, "ack", "quorum"));
    ByteReader in = new ByteReader(Bytes.wrap(post("/import" + query, out.toBytes().array())));
    try {
      return writes.stream().map(_ -> OutcomeCodec.read(in)).toList();
    } catch (MalformedBytesException e) {
      throw new IOException("the answer was cut short", e);
    }
  }

  /** A node answered with an error. */
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;
    private final int status;
    private final boolean unknown;
    private final String type;
    private final long revision;

    /**
     * @param unknown whether the request may have been done all the same
     */
    public RefusedException(int status, boolean unknown, String message) {
      this(status, unknown, message, "");
    }

    /**
     * @param type of the problem, as in {@code urn:memdi:not-found}
     */
    public RefusedException(int status, boolean unknown, String message, String type) {
      this(status, unknown, message, type, 0);
    }

    private RefusedException(
        int status, boolean unknown, String message, String type, long revision) {
      super(message);
      this.revision = revision;
      this.type = type;
      this.status = status;
      this.unknown = unknown;
    }

    /** Whether the problem has this type, as in {@code not-found}. */
    public boolean is(String name) {
      return type.equals("urn:memdi:" + name);
    }

    /** Whether a resharding has borrowed the memory. Only the detail of the problem tells that. */
    boolean isLent() {
      return String.valueOf(getMessage()).contains(RefusalKind.LENT.busy().message());
    }

    /** The revision of the key whose condition has failed, or 0. */
    public long revision() {
      return revision;
    }

    public boolean mayBeDone() {
      return unknown;
    }

    /** Whether the same request may succeed later. */
    public boolean isTransient() {
      return status == 408 || status == 429 || status == 503 || status == 504;
    }

    /** Whether the user is unknown, or lacks the permission. */
    public boolean isDenial() {
      return status == 401 || status == 403;
    }

    /** Whether a smaller request may succeed. */
    public boolean isSizeRelated() {
      return status == 413 || status == 400;
    }
  }

  /**
   * Sends a request without a body, and returns the answer.
   *
   * @param target with its parameters, as in {@code /kv?prefix=a}
   */
  public String send(String method, String target) throws IOException {
    return answer(open(method, target));
  }

  /** Calls an admin route, and returns the response as text. */
  public String send(Endpoint<?> endpoint) throws IOException {
    return send(endpoint.method(), endpoint.path());
  }

  /** Calls an admin route with a body, and returns the response as text. */
  public String send(Endpoint<?> endpoint, String body) throws IOException {
    return send(endpoint.method(), endpoint.path(), body);
  }

  /** Sends a request with a text, and returns the answer. */
  public String send(String method, String target, String body) throws IOException {
    return answer(open(method, target, Map.of(), TerminalText.encode(body)));
  }

  /** Calls an admin route, and returns the response as its record. */
  public <T> T get(Endpoint<T> endpoint) throws IOException {
    return ClusterCommand.parse(send(endpoint), endpoint.response());
  }

  /** Posts a text, and waits for the answer as long as the connection lasts. */
  public String postAndWait(String target, String text) throws IOException {
    readMillis = 0;
    try {
      return send("POST", target, text);
    } finally {
      readMillis = READ_MILLIS;
    }
  }

  /** Posts bytes, and returns those of the answer. */
  public byte[] post(String target, byte[] body) throws IOException {
    HttpURLConnection connection = open("POST", target, Map.of(), body);
    check(connection);
    return body(connection);
  }

  /** Sends a change of a key with these headers, and returns the key's revision, if it has one. */
  public String writeKey(String method, String target, Map<String, String> headers, byte[] body)
      throws IOException {
    HttpURLConnection connection = open(method, target, headers, body);
    answer(connection);
    String tag = connection.getHeaderField("ETag");
    return tag == null ? "" : tag.replace("\"", "");
  }

  /** The bytes of a value, or the JSON with several values of a key. */
  @SuppressWarnings("ArrayRecordComponent") // it is never compared
  public record Read(byte[] body, boolean isSeveral, Optional<String> context) {}

  /** Reads a route whose answer is a value. */
  public Read read(String target) throws IOException {
    HttpURLConnection connection = open("GET", target);
    boolean isSeveral = status(connection) == HttpURLConnection.HTTP_MULT_CHOICE;
    if (!isSeveral) {
      check(connection);
    }
    return new Read(
        body(connection), isSeveral, Optional.ofNullable(connection.getHeaderField(CONTEXT)));
  }

  /** Opens a response that is a stream, such as a watch or the snapshot of a shard. */
  public InputStream stream(String target) throws IOException {
    HttpURLConnection connection = open("GET", target);
    check(connection);
    return connection.getInputStream();
  }

  /** Posts bytes, and opens the response. Each read of it waits for at most that long. */
  public InputStream stream(String target, byte[] body, Duration patience) throws IOException {
    HttpURLConnection connection;
    readMillis = Math.toIntExact(patience.toMillis());
    try {
      connection = open("POST", target, Map.of(), body);
    } finally {
      readMillis = READ_MILLIS;
    }
    check(connection);
    return connection.getInputStream();
  }

  /** Begins a request without a body. */
  private HttpURLConnection open(String method, String target) throws IOException {
    return method.equals("GET") || method.equals("HEAD")
        ? connect(method, target, Map.of(), OptionalInt.empty())
        : open(method, target, Map.of(), new byte[0]);
  }

  /**
   * Sends a request that may change something. Its body is streamed, even an empty one: otherwise
   * the JDK sends the request again if the connection ends before the answer.
   */
  private HttpURLConnection open(
      String method, String target, Map<String, String> headers, byte[] body) throws IOException {
    HttpURLConnection connection = connect(method, target, headers, OptionalInt.of(body.length));
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body);
    }
    return connection;
  }

  /**
   * Connects to the node that was reached last or, if it can't be reached, to the next one. Nothing
   * was sent until then, so no request is done twice.
   */
  private HttpURLConnection connect(
      String method, String target, Map<String, String> headers, OptionalInt length)
      throws IOException {
    @Nullable IOException first = null;
    int start = current; // other threads may move it
    for (int tried = 0; tried < nodes.size(); tried++) {
      int index = (start + tried) % nodes.size();
      try {
        return connect(nodes.get(index), method, target, headers, length);
      } catch (ConnectException | UnknownHostException | SocketTimeoutException e) {
        first = first == null ? e : first;
        current = (index + 1) % nodes.size();
      }
    }
    throw Objects.requireNonNull(first);
  }

  private HttpURLConnection connect(
      URI node, String method, String target, Map<String, String> headers, OptionalInt length)
      throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) node.resolve(target).toURL().openConnection();
    connection.setRequestMethod(method);
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(readMillis);
    if (length.isPresent()) {
      connection.setDoOutput(true);
      connection.setFixedLengthStreamingMode(length.getAsInt());
    }
    headers.forEach(connection::setRequestProperty);
    commonHeaders.forEach(connection::setRequestProperty);
    user.addTo(connection);
    tls.addTo(connection);
    connection.connect();
    return connection;
  }

  private String answer(HttpURLConnection connection) throws IOException {
    check(connection);
    return new String(body(connection), UTF_8);
  }

  private static byte[] body(HttpURLConnection connection) throws IOException {
    try (InputStream in = connection.getInputStream()) {
      return in.readAllBytes();
    }
  }

  private void check(HttpURLConnection connection) throws IOException {
    int status = status(connection);
    if (status >= 200 && status < 300) {
      return;
    }
    try (InputStream body = connection.getErrorStream()) {
      String text = body == null ? "" : new String(body.readAllBytes(), UTF_8).strip();
      // a proxy that has lost the node's answer returns 502 or 504, without an outcome
      boolean unknown = field(text, "outcome").map("unknown"::equals).orElse(status >= 500);
      throw new RefusedException(
          status,
          unknown,
          reason(status, text),
          field(text, "type").orElse(""),
          member(text, "revision").asLong());
    }
  }

  private static int status(HttpURLConnection connection) throws IOException {
    try {
      return connection.getResponseCode();
    } catch (HttpRetryException e) { // how Java reports a 401 for a request with a body
      return e.responseCode();
    }
  }

  private String reason(int status, String problem) {
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
      return user.advice();
    }
    if (status < 0) {
      return "%s does not speak HTTP: name a node's HTTP port, as in --at http://127.0.0.1:3001"
          .formatted(reached().getAuthority());
    }
    if (problem.startsWith("this port needs TLS")) {
      return "%s, as in --at https://%s, and set %s to the certificate of the cluster's CA; memdi local --secure prints the line to export"
          .formatted(problem, reached().getAuthority(), ClusterTls.CA);
    }
    String detail = field(problem, "detail").orElse(status + " " + problem);
    return field(problem, "type").equals(Optional.of("urn:memdi:denied"))
        ? detail + "; authenticate as another user, or give this one the permission"
        : detail;
  }

  /** Returns a text of a problem document. */
  public static Optional<String> field(String problem, String name) {
    return Optional.ofNullable(member(problem, name).textValue());
  }

  private static JsonNode member(String problem, String name) {
    try {
      return JSON.readTree(problem).path(name);
    } catch (JsonProcessingException e) {
      return JSON.missingNode(); // a proxy may answer with a page of its own
    }
  }
}
