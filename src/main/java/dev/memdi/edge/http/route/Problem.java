package dev.memdi.edge.http.route;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * An error response as {@code application/problem+json} (RFC 9457). The additional field {@code
 * outcome} is {@code refused} if the operation was not executed and never will be, and {@code
 * unknown} if it may have been. {@code revision} is the key's current revision if a condition
 * failed.
 */
public record Problem(
    ProblemType type, int status, String detail, OptionalLong revision, List<HttpHeader> headers) {
  private static final ContentType JSON =
      ContentTypes.create(
          MediaTypes.customWithFixedCharset(
              "application", "problem+json", HttpCharsets.UTF_8, Map.of(), false));
  private static final HttpHeader RETRY_SOON = RawHeader.create("Retry-After", "1");
  private static final List<HttpHeader> SCHEMES =
      List.of(
          RawHeader.create("WWW-Authenticate", "Basic realm=\"memdi\", charset=\"UTF-8\""),
          RawHeader.create("WWW-Authenticate", "Bearer realm=\"memdi\""));

  public Problem {
    headers = List.copyOf(headers);
  }

  public static Problem of(ProblemType type, String detail) {
    return new Problem(type, type.status(), detail, OptionalLong.empty(), List.of());
  }

  public static Problem of(Outcome.Unknown unknown) {
    return of(ProblemType.UNKNOWN, unknown.why());
  }

  static Problem noCapacity() {
    return of(new Refusal.Busy("the memory for request bodies"));
  }

  /** Asks the client to authenticate. Browsers then ask their user for a name and a secret. */
  public static Problem unauthenticated(String detail) {
    return of(
            ProblemType.UNAUTHENTICATED,
            detail
                + ": authenticate with a user and its secret (curl -u USER:SECRET), or with a"
                + " generated secret (Authorization: Bearer SECRET)")
        .with(SCHEMES);
  }

  public static Problem busy(String detail) {
    return of(ProblemType.BUSY, detail).with(RETRY_SOON);
  }

  /** Maps each refusal to its problem. */
  public static Problem of(Refusal refusal) {
    return switch (refusal) {
      case Refusal.Invalid r ->
          switch (r.kind()) {
            case NO_KEYSPACE -> of(ProblemType.NO_SUCH_KEYSPACE, r.message());
            case WRONG_TYPE -> of(ProblemType.WRONG_TYPE, withRoute(r));
            case NEEDS_LEADER -> of(ProblemType.NEEDS_LEADER, r.message());
            case SIBLINGS -> of(ProblemType.SIBLINGS, r.message());
            case NEEDS_CONTEXT -> of(ProblemType.CONTEXT_MISSING, r.message());
            case FROZEN -> of(ProblemType.FROZEN, r.message());
            case STANDBY -> of(ProblemType.STANDBY, r.message());
            case DENIED -> of(ProblemType.DENIED, r.message());
            default -> of(ProblemType.INVALID, r.message());
          };
      case Refusal.CrossShard r -> of(ProblemType.CROSS_SHARD, r.message());
      case Refusal.ConditionFailed r ->
          of(ProblemType.CONDITION_FAILED, r.message()).at(r.revision());
      case Refusal.TooLarge r -> of(ProblemType.TOO_LARGE, r.message());
      case Refusal.NotAnInteger r -> of(ProblemType.NOT_AN_INTEGER, r.message());
      case Refusal.Overflow r -> of(ProblemType.OVERFLOW, r.message());
      case Refusal.AckUnavailable r -> of(ProblemType.ACK_UNAVAILABLE, r.message());
      case Refusal.Busy r ->
          switch (r.kind()) {
            case DISK_FULL -> of(ProblemType.DISK_FULL, r.message()).with(RETRY_SOON);
            case QUOTA -> of(ProblemType.QUOTA, r.message()).with(RETRY_SOON);
            case FULL -> of(ProblemType.FULL, r.message()).with(RETRY_SOON);
            default -> busy(r.message());
          };
      case Refusal.Unavailable r -> of(ProblemType.UNAVAILABLE, r.message()).with(RETRY_SOON);
    };
  }

  /** Adds the route that reads the key to a message that names the Redis command for it. */
  private static String withRoute(Refusal.Invalid wrongType) {
    CollectionType held = wrongType.heldType().orElse(null);
    if (held != null && held.needsCommands()) {
      return wrongType.message() + ": send it to POST /command";
    }
    String route = held == null ? "" : held == CollectionType.HASH ? "/fields" : "/members";
    return wrongType.message() + ", and so does GET /kv/{key}" + route;
  }

  /** A copy with another status than its type's, such as the one that the HTTP parser chose. */
  public Problem withStatus(int other) {
    return new Problem(type, other, detail, revision, headers);
  }

  public Problem with(HttpHeader header) {
    return with(List.of(header));
  }

  public Problem with(List<HttpHeader> more) {
    List<HttpHeader> all = new ArrayList<>(headers);
    all.addAll(more);
    return new Problem(type, status, detail, revision, all);
  }

  private Problem at(Revision current) {
    return new Problem(type, status, detail, OptionalLong.of(current.index()), headers);
  }

  public HttpResponse response() {
    return Responses.of(JSON, Json.document(Json.object(this::write)))
        .withStatus(status)
        .addHeaders(headers);
  }

  private void write(JsonGenerator json) throws IOException {
    json.writeStringField("type", type.uri());
    json.writeStringField("title", type.title());
    json.writeNumberField("status", status);
    json.writeStringField("detail", detail);
    json.writeStringField("outcome", type.outcome());
    if (revision.isPresent()) {
      Json.writeRevision(json, revision.getAsLong());
    }
  }
}
