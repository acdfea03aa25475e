package dev.memdi.edge.http.route;

import org.apache.pekko.http.javadsl.model.DateTime;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * Final responses while the HTTP server shuts down or is full, so that clients know which requests
 * were executed.
 */
public final class ShutdownReplies {
  private static final int REQUEST_TIMEOUT = 408;

  private ShutdownReplies() {}

  /** For a connection without a request, or with one that was incomplete or not processed. */
  static Problem refused() {
    return Problem.of(
            ProblemType.UNAVAILABLE,
            "the node is shutting down; it has not executed requests that it has not answered")
        .withStatus(REQUEST_TIMEOUT);
  }

  /** For a request that is still being executed at the deadline. */
  public static Problem unknown() {
    return Problem.of(ProblemType.UNKNOWN, "the node stopped before the operation was answered");
  }

  /**
   * {@link #refused} as bytes that are sent without a request (RFC 9110, 15.5.9). A client that has
   * just sent a request reads them as its response; an idle client knows that it can't use the
   * connection any more.
   */
  public static ByteString unasked() {
    return asLast(refused());
  }

  /** The only response of a connection that the node has no capacity for. */
  public static ByteString tooManyClients() {
    return asLast(
        Problem.of(
            ProblemType.UNAVAILABLE,
            "the node has too many HTTP connections: ask another node, or raise"
                + " pekko.http.server.max-connections, ulimit -n or the heap"));
  }

  private static ByteString asLast(Problem problem) {
    HttpResponse response = problem.response();
    ByteString body = ((HttpEntity.Strict) response.entity()).getData();
    String head =
        """
        HTTP/1.1 %d %s
        Server: %s
        Date: %s
        Connection: close
        Content-Type: %s
        Content-Length: %d

        """
            .formatted(
                response.status().intValue(),
                response.status().reason(),
                Responses.SERVER,
                DateTime.now().toRfc1123DateTimeString(),
                response.entity().getContentType(),
                body.size());
    return ByteString.fromString(head.replace("\n", "\r\n")).concat(body);
  }
}
