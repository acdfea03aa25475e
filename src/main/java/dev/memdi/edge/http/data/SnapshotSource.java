package dev.memdi.edge.http.data;

import dev.memdi.api.codec.CopyStream;
import dev.memdi.routing.ShardCopy;
import java.io.IOException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the bytes of a shard's snapshot. It requests a page only when the client reads, so it
 * holds at most one. If the snapshot is lost, the stream fails and the response stays incomplete.
 */
final class SnapshotSource extends GraphStage<SourceShape<ByteString>> {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSource.class);

  private final Outlet<ByteString> out = Outlet.create("SnapshotSource.out");
  private final SourceShape<ByteString> shape = SourceShape.of(out);
  private final ShardCopy copy;
  private final CopyStream.Head head;

  /** Closes {@code copy} when the client has read all of it or has disconnected. */
  SnapshotSource(ShardCopy copy, CopyStream.Head head) {
    this.copy = copy;
    this.head = head;
  }

  @Override
  public SourceShape<ByteString> shape() {
    return shape;
  }

  @Override
  public Logic createLogic(Attributes attributes) {
    return new Logic();
  }

  /** Runs in one thread at a time. */
  final class Logic extends GraphStageLogic {
    private final CopyStream.Encoder encoder = new CopyStream.Encoder();
    private final AsyncCallback<ShardCopy.Next> arrived = createAsyncCallback(this::arrived);
    private boolean begun;
    private long keys;

    Logic() {
      super(shape);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              if (begun) {
                copy.next(arrived::invoke);
              } else {
                begun = true;
                push(out, bytes(head));
              }
            }
          });
    }

    @Override
    public void postStop() {
      copy.close();
    }

    private void arrived(ShardCopy.Next next) {
      switch (next) {
        case ShardCopy.Next.Lost(String why) -> {
          String message = "the snapshot of shard " + head.shard() + " ends early: " + why;
          LOG.warn("a backup has failed, since {}", message);
          failStage(new IOException(message));
        }
        case ShardCopy.Next.Page page -> {
          ByteString bytes = ByteString.emptyByteString();
          if (!page.entries().isEmpty()) {
            CopyStream.Page part = new CopyStream.Page(page.entries(), page.collections());
            keys += part.keys();
            bytes = bytes(part);
          }
          if (page.last()) {
            push(out, bytes.concat(bytes(new CopyStream.End(keys))));
            complete(out);
          } else if (bytes.isEmpty()) {
            copy.next(arrived::invoke);
          } else {
            push(out, bytes);
          }
        }
      }
    }

    private ByteString bytes(CopyStream.Part part) {
      return ByteString.fromArrayUnsafe(encoder.encode(part).array());
    }
  }
}
