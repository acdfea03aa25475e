package dev.memdi.cli.backup;

import dev.memdi.api.ByteSize;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.recovery.archive.store.S3File;
import java.io.IOException;

/** Prints how much of a backup has reached a bucket or a pipe, or has come from one. */
record TransferProgress(String name, String verb, ProgressPrinter printer)
    implements S3File.Progress {
  /**
   * @param total 0 if it is not known
   */
  @Override
  public void transferred(long bytes, long total) {
    String ofTotal = total == 0 ? "" : " of " + ByteSize.text(total);
    printer.update(name + ": " + ByteSize.text(bytes) + ofTotal + " " + verb);
  }

  @Override
  public void retrying(IOException failure) {
    printer.print("memdi: trying again: " + failure.getMessage());
  }
}
