package dev.memdi.multijvm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The storage for the data directories of a cluster's nodes. */
interface Disks {
  /** Made ready for a cluster of these nodes; {@code folder} is for what belongs to it. */
  void open(List<String> nodes, Path folder) throws IOException, InterruptedException;

  /** The folder of a node's own. */
  Path of(String node);

  /**
   * Called when no process uses the disks. Leaves their content in the folder that they were opened
   * in.
   */
  void close() throws IOException, InterruptedException;
}
