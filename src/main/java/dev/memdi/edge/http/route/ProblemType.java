package dev.memdi.edge.http.route;

import java.util.Locale;

/** The types of problems. Their names are part of the interface, so they must not change. */
public enum ProblemType {
  INVALID(400, "The request is invalid"),
  NO_SUCH_KEYSPACE(400, "Unknown keyspace"),
  CROSS_SHARD(400, "The keys are in different shards"),
  UNAUTHENTICATED(401, "The request needs a user"),
  DENIED(403, "The user may not do this"),
  FOREIGN_ORIGIN(403, "The request comes from another site"),
  NOT_FOUND(404, "Not found"),
  NO_SUCH_ROUTE(404, "Unknown route"),
  METHOD_NOT_ALLOWED(405, "The route does not support this method"),
  BODY_TIMEOUT(408, "The body did not arrive in time"),
  IMPOSSIBLE(409, "This is not possible now"),
  SIBLINGS(409, "The key has several versions"),
  CONTEXT_MISSING(409, "The write needs a context"),
  CONDITION_FAILED(412, "The condition does not hold"),
  TOO_LARGE(413, "A size limit is exceeded"),
  UNSUPPORTED_ENCODING(415, "The encoding of the body is not supported"),
  WRONG_TYPE(422, "The key holds another type"),
  NOT_AN_INTEGER(422, "The value is not an integer"),
  OVERFLOW(422, "The integer would overflow"),
  ACK_UNAVAILABLE(422, "The ack is not available"),
  NEEDS_LEADER(422, "The keyspace has no leaders"),
  FROZEN(423, "The keyspace is frozen"),
  STANDBY(423, "The cluster is a standby"),
  BUSY(429, "Too many requests are waiting"),
  INTERNAL(500, "Internal error"),
  NOT_READY(503, "The node is not ready"),
  UNAVAILABLE(503, "No node can serve the request now"),
  UNKNOWN(504, "It is unknown whether the operation was done"),
  FULL(507, "The memory for data is full"),
  DISK_FULL(507, "The disk of a node is full"),
  QUOTA(507, "The quota of the keyspace is used up");

  private final int status;
  private final String title;

  ProblemType(int status, String title) {
    this.status = status;
    this.title = title;
  }

  int status() {
    return status;
  }

  String title() {
    return title;
  }

  /** The name in lower case, as in {@code condition-failed}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String uri() {
    return "urn:memdi:" + word();
  }
}
