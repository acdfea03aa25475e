package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.SegmentName;
import java.io.IOException;
import java.util.function.Consumer;

/** Has sealed segments compressed, and replaces them by the result. */
final class ColdSegments {
  private final Disk disk;
  private final SegmentFiles files;
  private final Consumer<String> warnings;
  private final Consumer<Segment> cold;

  ColdSegments(Disk disk, SegmentFiles files, Consumer<String> warnings, Consumer<Segment> cold) {
    this.disk = disk;
    this.files = files;
    this.warnings = warnings;
    this.cold = cold;
  }

  void offer(Segment segment) {
    if (segment.live() == null && !SegmentName.isPacked(segment.source().name())) {
      segment.retain();
      cold.accept(segment);
    }
  }

  /**
   * Reads from the compressed file from now on, and deletes the original once the new name is
   * durable.
   */
  void swap(JournalRequest.Swap swap, SegmentCatalog catalog, Runnable next) throws IOException {
    Segment segment = swap.segment();
    segment.release();
    Source packed = swap.packed();
    if (packed == null) {
      next.run();
    } else if (!catalog.segments().contains(segment)) {
      discard(packed);
      next.run();
    } else {
      files.after(
          disk.forceNames(),
          failure -> {
            // the new name may not be durable, so the original stays
            warnings.accept(
                packed.name() + " does not replace the original file: " + failure.getMessage());
            SegmentFiles.step(failure::addSuppressed, () -> discard(packed));
            next.run();
          },
          () -> {
            String plain = segment.source().name();
            segment.replace(packed);
            disk.delete(plain);
            next.run();
          });
    }
  }

  private void discard(Source packed) throws IOException {
    packed.close();
    disk.delete(packed.name());
  }
}
