package dev.memdi.edge.http.route;

import dev.memdi.api.jdk.Words;
import java.util.Locale;

/** The types of problems. Their names are part of the interface, so they must not change. */
public enum ProblemType {
  INVALID(400, Outcome.REFUSED, "The request is invalid"),
  NO_SUCH_KEYSPACE(400, Outcome.REFUSED, "Unknown keyspace"),
  CROSS_SHARD(400, Outcome.REFUSED, "The keys are in different shards"),
  UNAUTHENTICATED(401, Outcome.REFUSED, "The request needs a user"),
  DENIED(403, Outcome.REFUSED, "The user may not do this"),
  FOREIGN_ORIGIN(403, Outcome.REFUSED, "The request comes from another site"),
  NOT_FOUND(404, Outcome.REFUSED, "Not found"),
  NO_SUCH_ROUTE(404, Outcome.REFUSED, "Unknown route"),
  METHOD_NOT_ALLOWED(405, Outcome.REFUSED, "The route does not support this method"),
  BODY_TIMEOUT(408, Outcome.REFUSED, "The body did not arrive in time"),
  IMPOSSIBLE(409, Outcome.REFUSED, "This is not possible now"),
  SIBLINGS(409, Outcome.REFUSED, "The key has several versions"),
  CONTEXT_MISSING(409, Outcome.REFUSED, "The write needs a context"),
  CONDITION_FAILED(412, Outcome.REFUSED, "The condition does not hold"),
  TOO_LARGE(413, Outcome.REFUSED, "A size limit is exceeded"),
  UNSUPPORTED_ENCODING(415, Outcome.REFUSED, "The encoding of the body is not supported"),
  WRONG_TYPE(422, Outcome.REFUSED, "The key holds another type"),
  NOT_AN_INTEGER(422, Outcome.REFUSED, "The value is not an integer"),
  OVERFLOW(422, Outcome.REFUSED, "The integer would overflow"),
  ACK_UNAVAILABLE(422, Outcome.REFUSED, "The ack is not available"),
  NEEDS_LEADER(422, Outcome.REFUSED, "The keyspace has no leaders"),
  FROZEN(423, Outcome.REFUSED, "The keyspace is frozen"),
  STANDBY(423, Outcome.REFUSED, "The cluster is a standby"),
  BUSY(429, Outcome.REFUSED, "Too many requests are waiting"),
  INTERNAL(500, Outcome.UNKNOWN, "Internal error"),
  NOT_READY(503, Outcome.REFUSED, "The node is not ready"),
  UNAVAILABLE(503, Outcome.REFUSED, "No node can serve the request now"),
  UNKNOWN(504, Outcome.UNKNOWN, "It is unknown whether the operation was done"),
  FULL(507, Outcome.REFUSED, "The memory for data is full"),
  DISK_FULL(507, Outcome.REFUSED, "The disk of a node is full"),
  QUOTA(507, Outcome.REFUSED, "The quota of the keyspace is used up");

  /** Whether the operation may have been executed. */
  private enum Outcome {
    REFUSED,
    UNKNOWN
  }

  private final int status;
  private final Outcome outcome;
  private final String title;

  ProblemType(int status, Outcome outcome, String title) {
    this.status = status;
    this.outcome = outcome;
    this.title = title;
  }

  int status() {
    return status;
  }

  String outcome() {
    return Words.of(outcome);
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
