package dev.memdi.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The open TCP connections between nodes, as Linux lists them. */
final class NodeConnections {
  private static final String ESTABLISHED = "01";
  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int STATE = 3;

  private NodeConnections() {}

  /** Returns both addresses of each end of a connection to one of these ports. */
  static Set<String> at(Set<Integer> ports) throws IOException {
    List<String> suffixes = ports.stream().map(port -> ":%04X".formatted(port)).toList();
    Set<String> found = new TreeSet<>();
    for (String table : List.of("/proc/self/net/tcp", "/proc/self/net/tcp6")) {
      for (String line : Files.readAllLines(Path.of(table))) {
        List<String> columns = List.of(line.strip().split("\\s+"));
        String ends = columns.get(LOCAL) + " " + columns.get(REMOTE);
        if (columns.get(STATE).equals(ESTABLISHED) && suffixes.stream().anyMatch(ends::contains)) {
          found.add(ends);
        }
      }
    }
    return found;
  }
}
