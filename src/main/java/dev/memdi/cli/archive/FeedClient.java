package dev.memdi.cli.archive;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.codec.CheckedRecords;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.feed.RestorePoint;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.function.Consumer;

/** Asks the nodes of a cluster for what an archiver needs of one keyspace. Not thread-safe. */
final class FeedClient {
  /** A frozen node must not cost many points. But a huge entry may take longer. */
  private static final Duration FIRST_PATIENCE = Duration.ofSeconds(6);

  private static final Duration MAX_PATIENCE = Duration.ofMinutes(1);

  private final NodeClient node;
  private final String parameters;
  private final long reader;
  private final ClockCheck clocks = new ClockCheck();
  private int failures; // in a row

  FeedClient(NodeClient node, String keyspace, long reader) {
    this.node = node;
    this.parameters = "?timeout=5s&keyspace=" + ClusterCommand.escape(keyspace);
    this.reader = reader;
  }

  FeedCodec.LogAnswer log(LogCursor after) throws IOException {
    byte[] request = FeedCodec.encode(new FeedCodec.LogRequest(reader, after)).array();
    try (InputStream in = post(Endpoint.ARCHIVE_LOG, request, patience())) {
      FeedCodec.LogAnswer answer = FeedCodec.readAnswer(in);
      var _ = in.read(); // a connection is used again only after the end of its response
      failures = 0;
      return answer;
    }
  }

  RestorePoint point() throws IOException {
    try (InputStream in = post(Endpoint.ARCHIVE_POINT, new byte[0], patience())) {
      RestorePoint point = FeedCodec.readPoint(new CheckedRecords.Reader(in));
      failures = 0;
      return point;
    }
  }

  /** Refuses a point that has just arrived, or warns of it, if its node's clock differs. */
  RestorePoint checked(RestorePoint point, Consumer<String> warning) throws IOException {
    long now = System.currentTimeMillis();
    ClockCheck.Verdict verdict = clocks.judge(node.reached(), point.millis() - now);
    if (verdict != ClockCheck.Verdict.ACCEPT) {
      String problem =
          "the clock of %s shows %s, and this machine's %s: set both by NTP"
              .formatted(node.reached(), ArchiverLog.time(point.millis()), ArchiverLog.time(now));
      if (verdict == ClockCheck.Verdict.REFUSE) {
        throw new IOException(problem);
      }
      warning.accept(problem);
    }
    return point;
  }

  /** Opens a stream with a point and its chunks. */
  InputStream base() throws IOException {
    return post(Endpoint.ARCHIVE_BASE, new byte[0], MAX_PATIENCE);
  }

  /** A node that takes connections may still be cut off from the others. */
  void failed() {
    failures++;
    node.useNextNode();
  }

  private Duration patience() {
    Duration doubled = FIRST_PATIENCE.multipliedBy(1L << Math.min(failures / 2, 4));
    return doubled.compareTo(MAX_PATIENCE) < 0 ? doubled : MAX_PATIENCE;
  }

  private InputStream post(Endpoint<?> route, byte[] body, Duration patience) throws IOException {
    return new BufferedInputStream(node.stream(route.with(parameters).path(), body, patience));
  }
}
