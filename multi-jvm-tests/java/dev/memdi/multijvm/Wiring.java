package dev.memdi.multijvm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** How the nodes of a cluster reach each other. */
interface Wiring {
  /** Made ready for a cluster of these nodes; {@code folder} is for what belongs to it. */
  void open(List<String> nodes, Path folder) throws IOException;

  /** Where the others reach a node. */
  String address(String node);

  /** Returns the settings that every node needs. */
  Map<String, String> settings();

  /** Returns the options that a node's JVM needs. */
  List<String> jvmOptions(String node);

  /** Releases all resources. The wiring can be opened again afterwards. */
  void close();
}
