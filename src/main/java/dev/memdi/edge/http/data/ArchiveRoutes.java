package dev.memdi.edge.http.data;

import dev.memdi.access.Need;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.Bytes;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogFeed;
import dev.memdi.recovery.archive.feed.PointFeed;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The routes that {@code memdi archive} uses. {@link FeedCodec} has the formats of the bodies. */
public final class ArchiveRoutes {
  private static final int MAX_REQUEST = 1 << 20;
  private static final String RELEASE =
      Objects.requireNonNullElse(
          ArchiveRoutes.class.getPackage().getImplementationVersion(), "unknown");

  private ArchiveRoutes() {}

  public static List<Route> routes() {
    return List.of(
        route(Endpoint.ARCHIVE_LOG, ArchiveRoutes::log),
        route(Endpoint.ARCHIVE_POINT, ArchiveRoutes::point),
        route(Endpoint.ARCHIVE_BASE, ArchiveRoutes::base));
  }

  private static Route route(Endpoint<?> endpoint, Route.Answer answer) {
    return new Route(endpoint, Need.OPERATE, Set.of("keyspace", "timeout"), answer);
  }

  private static CompletionStage<HttpResponse> log(RequestContext context) {
    Router router = context.router();
    String cluster = cluster(context);
    return context
        .body()
        .read("the body", MAX_REQUEST)
        .thenCompose(body -> LogFeed.read(router, cluster, request(body)))
        .thenApply(answer ->
            stream(Source.range(0, answer.pages().size()).map(n -> FeedCodec.record(answer, n))));
  }

  private static FeedCodec.LogRequest request(Bytes body) {
    try {
      return FeedCodec.readRequest(body);
    } catch (MalformedBytesException e) {
      throw Rejection.invalid("the body is no request of an archiver: " + e.getMessage());
    }
  }

  private static CompletionStage<HttpResponse> point(RequestContext context) {
    return open(context)
        .thenApply(feed -> {
          feed.close();
          return Responses.bytes(FeedCodec.record(feed.point()));
        });
  }

  /**
   * Requests a chunk only when the client reads. If a snapshot is lost, the response breaks off.
   */
  private static CompletionStage<HttpResponse> base(RequestContext context) {
    return open(context)
        .thenApply(feed -> {
          Source<Bytes, ?> chunks =
              Source.unfoldAsync(
                  1L,
                  n ->
                      feed.next()
                          .thenApply(next ->
                              next.map(chunk -> Pair.create(n + 1, FeedCodec.record(chunk, n)))));
          return stream(
              Source.single(FeedCodec.record(feed.point()))
                  .concatLazy(chunks)
                  .watchTermination((_, ended) ->
                      ended.whenCompleteAsync((_, _) -> feed.close(), Thread::startVirtualThread)));
        });
  }

  private static CompletionStage<PointFeed> open(RequestContext context) {
    RequestContext.Sending sending = context.sending();
    if (sending.router().keyspace().isLeaderless()) {
      throw new Rejection(
          ProblemType.IMPOSSIBLE, "a leaderless keyspace has no restore points: copy it instead");
    }
    return PointFeed.open(
            sending.router(),
            sending.patience(),
            cluster(context),
            RELEASE,
            System::currentTimeMillis)
        .exceptionally(failure -> {
          if (failure.getCause() instanceof PointFeed.NoSnapshotException none) {
            throw new Rejection(context.node().problem(none.refusal()));
          }
          throw new IllegalStateException(failure);
        });
  }

  /** Returns the cluster's ID, once this node has joined. */
  private static String cluster(RequestContext context) {
    return AdmissionStatus.of(context.backend().system())
        .seals()
        .cluster()
        .filter(_ -> context.router().knowsCluster())
        .orElseThrow(() ->
            new Rejection(ProblemType.UNAVAILABLE, "this node does not know its cluster yet"));
  }

  private static HttpResponse stream(Source<Bytes, ?> records) {
    return Responses.stream(
        ContentTypes.APPLICATION_OCTET_STREAM,
        records.map(record -> ByteString.fromArrayUnsafe(record.array())));
  }
}
