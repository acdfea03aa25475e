package dev.memdi.edge.http.route;

import dev.memdi.admin.json.RecordJson;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.jdk.Words;
import java.util.List;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Creates successful responses. */
public final class Responses {
  /** The value of the {@code Server} header. */
  public static final String SERVER = "memdi";

  private Responses() {}

  public static HttpResponse empty(int status) {
    return HttpResponse.create().withStatus(status);
  }

  /** A 200 that shares the array of its body. */
  public static HttpResponse of(ContentType type, byte[] body) {
    return HttpResponse.create().withEntity(type, ByteString.fromArrayUnsafe(body));
  }

  public static HttpResponse bytes(Bytes value) {
    return of(ContentTypes.APPLICATION_OCTET_STREAM, value.array());
  }

  public static HttpResponse json(int status, Record body) {
    return json(json -> RecordJson.write(json, body)).withStatus(status);
  }

  private static HttpResponse json(Json.Writing writing) {
    return of(ContentTypes.APPLICATION_JSON, Json.document(writing));
  }

  /**
   * A 200 with a JSON object whose fields {@code fields} writes, and with the assurance headers.
   */
  public static HttpResponse object(Assurance assurance, Json.Writing fields) {
    return json(Json.object(fields)).addHeaders(assurance(assurance));
  }

  /**
   * A streamed response. The headers keep proxies from buffering or compressing it, which would
   * delay the events of a watch. nginx follows {@code X-Accel-Buffering}, others {@code
   * Cache-Control}.
   */
  public static HttpResponse stream(ContentType type, Source<ByteString, ?> bytes) {
    return HttpResponse.create()
        .addHeader(RawHeader.create("Cache-Control", "no-store, no-transform"))
        .addHeader(RawHeader.create("X-Accel-Buffering", "no"))
        .withEntity(HttpEntities.createChunked(type, bytes));
  }

  /** Headers with the ack that a write reached, or with the staleness of a local read. */
  public static List<HttpHeader> assurance(Assurance assurance) {
    return switch (assurance) {
      case Assurance.Acknowledged a ->
          List.of(RawHeader.create("Memdi-Ack", Words.of(a.reached())));
      case Assurance.Linearizable _ -> List.of();
      case Assurance.Stale s when s.equals(Assurance.Stale.WITHOUT_LEADER) -> List.of();
      case Assurance.Replicas(int asked, int all) -> List.of(copies(asked, all));
      case Assurance.Copies(Ack reached, int have, int all) ->
          List.of(RawHeader.create("Memdi-Ack", Words.of(reached)), copies(have, all));
      case Assurance.Stale s ->
          List.of(
              RawHeader.create("Memdi-Staleness-Millis", Long.toString(s.staleness().toMillis())));
    };
  }

  private static HttpHeader copies(int some, int all) {
    return RawHeader.create("Memdi-Copies", some + "/" + all);
  }

  /** The result of an operation that returns only results of this type. */
  public static <T extends Result> T result(Outcome.Done done, Class<T> type) {
    if (!type.isInstance(done.result())) {
      throw unexpected(done.result());
    }
    return type.cast(done.result());
  }

  /** For a result that does not belong to the operation, which is a bug. */
  public static IllegalStateException unexpected(Result result) {
    return new IllegalStateException("unexpected result: " + result.getClass().getSimpleName());
  }
}
