package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;

/** Compresses sealed segments one after the other, a block at a time. */
final class JournalPacker extends AbstractActor {
  /** A sealed segment to compress. The writer keeps it open until it gets the result. */
  record Pack(Segment segment, Source source) {}

  private enum Signal {
    STEP
  }

  private record Forced(@Nullable Throwable failure) {}

  private final Disk disk;
  private final ActorRef writer;
  private final LoggingAdapter log = Logging.getLogger(getContext().getSystem(), this);
  private final Deque<Pack> waiting = new ArrayDeque<>();
  private @Nullable Packing packing;

  JournalPacker(Disk disk, ActorRef writer) {
    this.disk = disk;
    this.writer = writer;
  }

  static Props props(Disk disk, ActorRef writer, EmbeddedJournal.Settings settings) {
    return Props.create(JournalPacker.class, () -> new JournalPacker(disk, writer))
        .withDispatcher(settings.readerDispatcher());
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Pack.class, this::pack)
        .matchEquals(Signal.STEP, _ -> guarded(this::step))
        .match(Forced.class, forced -> guarded(() -> forced(forced)))
        .build();
  }

  private void pack(Pack pack) {
    waiting.add(pack);
    if (waiting.size() == 1) {
      getSelf().tell(Signal.STEP, getSelf());
    }
  }

  private void step() throws IOException {
    Pack pack = waiting.element();
    Packing known = packing;
    if (known == null) {
      known = Packing.begin(disk, pack.source, pack.segment.number());
      packing = known;
    }
    if (known.step()) {
      getSelf().tell(Signal.STEP, getSelf());
    } else {
      ActorRef self = getSelf();
      var _ = known.force().whenComplete((_, failure) -> self.tell(new Forced(failure), self));
    }
  }

  private void forced(Forced forced) throws IOException {
    Packing forcedOne = packing;
    if (forced.failure != null || forcedOne == null) {
      throw new IOException("it can't be synced to disk", forced.failure);
    }
    end(forcedOne.finish(waiting.element().segment.salt()));
  }

  private void guarded(SegmentFiles.Step action) {
    SegmentFiles.step(
        failure -> {
          Pack pack = waiting.element();
          log.warning("{} stays uncompressed: {}", pack.source.name(), failure.getMessage());
          Packing failed = packing;
          if (failed != null) {
            SegmentFiles.step(failure::addSuppressed, failed::abandon);
          }
          end(null);
        },
        action);
  }

  private void end(@Nullable Source packed) {
    packing = null;
    writer.tell(new JournalRequest.Swap(waiting.remove().segment, packed), getSelf());
    if (!waiting.isEmpty()) {
      getSelf().tell(Signal.STEP, getSelf());
    }
  }

  /**
   * Creates the compressed file of a sealed segment, some blocks at a time. The file gets its final
   * name only when it is complete and synced, so the original survives a crash at any point.
   */
  static final class Packing {
    private final Disk disk;
    private final Source source;
    private final long number;
    private final DiskFile file;
    private final byte[] piece = new byte[PackedSource.BLOCK];
    private final byte[] out = PackedSource.blockArray();
    private long place = SegmentHeader.BYTES;
    private long written = SegmentHeader.BYTES;

    private Packing(Disk disk, Source source, long number, DiskFile file) {
      this.disk = disk;
      this.source = source;
      this.number = number;
      this.file = file;
    }

    static Packing begin(Disk disk, Source source, long number) throws IOException {
      String name = SegmentName.unfinished(number);
      disk.delete(name);
      var packing = new Packing(disk, source, number, disk.create(name, 0));
      ByteBuffer header = ByteBuffer.allocate(SegmentHeader.BYTES);
      source.read(header, 0);
      packing.file.write(header.flip(), 0);
      return packing;
    }

    /** Compresses some blocks; returns whether there are more. */
    boolean step() throws IOException {
      int length = source.read(ByteBuffer.wrap(piece), place);
      if (length > 0) {
        ByteBuffer block = PackedSource.pack(piece, length, place, source.size(), out);
        int size = block.remaining();
        file.write(block, written);
        place += length;
        written += size;
      }
      return place < source.size();
    }

    CompletionStage<Void> force() {
      return file.force();
    }

    /**
     * Renames the compressed file, after it was synced. The new name still has to be synced. Throws
     * if the file does not read back correctly.
     */
    Source finish(long salt) throws IOException {
      PackedSource packed = PackedSource.open(file);
      if (packed.size() != source.size() || Footer.read(packed, salt) == null) {
        throw new IOException(file.name() + " does not hold what was written to it");
      }
      file.close();
      disk.rename(SegmentName.unfinished(number), SegmentName.packed(number));
      return PackedSource.open(disk.open(SegmentName.packed(number)));
    }

    void abandon() throws IOException {
      file.close();
      disk.delete(SegmentName.unfinished(number));
    }
  }
}
