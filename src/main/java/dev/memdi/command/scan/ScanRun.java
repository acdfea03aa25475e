package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.ScanPages;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One call of a scan. It reads in slices, so that a large {@code COUNT} delays no other client. */
final class ScanRun implements Runnable {
  /**
   * @param matches what the reply shows of the examined keys or elements
   * @param last the name after which the scan continues; empty at its end
   */
  record Slice(int examined, List<ReplyValue> matches, Optional<Bytes> last) {}

  interface Source {
    void read(Optional<Bytes> after, int limit, Consumer<Slice> next);
  }

  private final KeyPages pages;
  private final Cursors.Cache cache;
  private final Cursors.Position from;
  private final Source source;
  final int size;

  ScanRun(KeyPages pages, Cursors.Cache cache, Cursors.Position from, long count, Source source) {
    this.pages = pages;
    this.cache = cache;
    this.from = from;
    this.source = source;
    this.size = ScanPages.size(count, from.pages());
  }

  @Override
  public void run() {
    read(from.after(), size, from.pages(), new KeyList(pages.replyBytes()));
  }

  private void read(Optional<Bytes> after, int left, long slices, KeyList found) {
    source.read(
        after,
        Math.min(left, ScanPages.size(pages.largestPage(), slices)),
        slice -> {
          boolean ends = slice.last.isEmpty() || slice.examined >= left;
          if (ends && found.size() == 0) {
            pages.reply(reply(ReplyValue.array(slice.matches), slice.last));
          } else if (!found.addAll(slice.matches) || ends) {
            pages.reply(reply(found.reply(), slice.last));
          } else {
            found.whenPaid(
                pages, () -> read(slice.last, left - slice.examined, slices + 1, found), this);
          }
        });
  }

  ReplyValue reply(ReplyValue found, Optional<Bytes> last) {
    if (from.deferral().isPresent()) {
      return from.deferral().get();
    }
    String next = "0";
    if (last.isPresent()) {
      next = pages.cursors().after(cache, last.get(), from);
      pages.awaitCursor();
    }
    return ReplyValue.array(ReplyValue.text(next), found);
  }
}
