package dev.memdi.multijvm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A {@link LoopDisk} with ext4 for each node. */
final class LoopDisks implements Disks {
  private final Map<String, LoopDisk> disks = new LinkedHashMap<>();
  private Path folder = Path.of("");

  @Override
  public void open(List<String> nodes, Path where) throws IOException {
    folder = where;
    for (String node : nodes) {
      disks.put(node, LoopDisk.make("ext4"));
    }
  }

  @Override
  public Path of(String node) {
    return Objects.requireNonNull(disks.get(node)).path().resolve("data");
  }

  /** Kills these nodes at once. Their disks lose all that was not synced. */
  void cutPower(List<Node> nodes) throws IOException {
    Node.killAtOnce(nodes);
    for (Node node : nodes) {
      Objects.requireNonNull(disks.get(node.name())).cutPower();
    }
  }

  @Override
  public void close() throws IOException {
    for (Map.Entry<String, LoopDisk> disk : disks.entrySet()) {
      SmallDisks.copy(of(disk.getKey()), folder.resolve(disk.getKey() + "-data"));
      disk.getValue().close();
    }
    disks.clear();
  }
}
