package dev.memdi.catalog.entry;

import dev.memdi.api.Bytes;
import java.io.IOException;

/** The file in which a node keeps its cached catalog. Both methods wait for the disk. */
public interface CatalogFile {
  /** The content; empty if there is no such file. */
  Bytes read() throws IOException;

  /** Replaces the whole content, or leaves it as it was. */
  void write(Bytes content) throws IOException;
}
