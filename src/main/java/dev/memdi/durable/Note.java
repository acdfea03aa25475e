package dev.memdi.durable;

import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A short text that a node keeps beside its logs, and replaces as a whole. Both methods block. */
public interface Note {
  /** The text; empty if none was written. */
  String read() throws IOException;

  /** Replaces the text, which is durable when this returns. After a failure it may be either. */
  void write(String text) throws IOException;

  /** A note in a file of the data directory. */
  static Note inFile(Disk disk, String name) {
    SmallFile file = new SmallFile(disk, name);
    return new Note() {
      @Override
      public String read() throws IOException {
        return new String(file.read(), StandardCharsets.UTF_8);
      }

      @Override
      public void write(String text) throws IOException {
        file.write(text.getBytes(StandardCharsets.UTF_8));
      }
    };
  }
}
