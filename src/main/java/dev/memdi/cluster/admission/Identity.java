package dev.memdi.cluster.admission;

import dev.memdi.api.NodeId;
import dev.memdi.api.feature.OldestRelease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The identity of a data directory: its cluster, its own ID and its version. A node without a
 * directory has an identity for the life of its process.
 *
 * <pre>
 *   cluster 5f3a09c1d2e4b677
 *   directory 77c1e0aa41b3905d
 *   version 812/77c1e0aa41b3905d
 *   address 10.0.0.2:25521
 *   level 11
 *   knows n1 5f3a09c1d2e4b677 790/9be2c01733d8a4f1 10.0.0.1:25521
 * </pre>
 *
 * @param cluster the ID of the cluster; empty until the node has learned it
 * @param directory the ID of the directory; empty until it is on disk
 * @param address at which the node last took part in its cluster; may be empty
 * @param inherited whether the directory has data that were written without an identity, and no
 *     cluster has accepted them yet
 * @param level the cluster refuses nodes below this feature level; 0 if it may still have any
 * @param known the directories of other nodes, the least recently changed first
 */
public record Identity(
    String cluster,
    String directory,
    Version version,
    String address,
    boolean inherited,
    int level,
    List<Known> known) {

  /** The identity of an empty directory, or of a node without one. */
  public static final Identity NONE = new Identity("", "", Version.FIRST, "", false, 0, List.of());

  /** The identity of a directory with the data of an earlier release. */
  public static final Identity INHERITED =
      new Identity("", "", Version.FIRST, "", true, 0, List.of());

  private static final int MAX_KNOWN = 256;
  private static final int MAX_OF_A_NAME = 3;

  /**
   * Grows while a node writes to its directory, so that a copy falls behind.
   *
   * @param incarnation of the process that counted last; two copies never have the same next one
   */
  public record Version(long count, long incarnation) implements Comparable<Version> {
    static final Version FIRST = new Version(0, 0);

    private static final Comparator<Version> ORDER =
        Comparator.comparingLong(Version::count).thenComparingLong(Version::incarnation);

    @Override
    public int compareTo(Version other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      return count + "/" + Long.toHexString(incarnation);
    }

    private static Version parse(String text) {
      int slash = text.indexOf('/');
      return new Version(
          Long.parseLong(text.substring(0, slash)),
          Long.parseUnsignedLong(text.substring(slash + 1), 16));
    }
  }

  /** The latest version of another node's directory that this node has heard of. */
  public record Known(String node, String directory, Version version, String address) {
    private boolean succeeds(Known earlier) {
      return directory.equals(earlier.directory)
          && address.equals(earlier.address)
          && version.count() > earlier.version.count()
          && version.incarnation() != earlier.version.incarnation();
    }
  }

  public Identity {
    known = List.copyOf(known);
  }

  boolean hasCluster() {
    return !cluster.isEmpty();
  }

  boolean isSameDirectory(Identity other) {
    return !directory.isEmpty() && directory.equals(other.directory);
  }

  /** This directory's record of another one. */
  Optional<Known> of(Identity other) {
    return known.stream().filter(each -> each.directory().equals(other.directory)).findFirst();
  }

  /**
   * The processes that have ended, since the witness knows a later one with the same directory at
   * the same address.
   */
  List<NodeId> endedAccordingTo(Identity witness) {
    return known.stream()
        .filter(each -> witness.known.stream().anyMatch(later -> later.succeeds(each)))
        .map(each -> new NodeId(each.node(), each.version().incarnation()))
        .toList();
  }

  boolean knowsDirectory(String id) {
    return known.stream().anyMatch(each -> each.directory().equals(id));
  }

  boolean knowsName(String node) {
    return known.stream().anyMatch(each -> each.node().equals(node));
  }

  Identity inCluster(String id) {
    return new Identity(id, directory, version, address, false, level, known);
  }

  Identity as(String id, Version now) {
    return new Identity(cluster, id, now, address, inherited, level, known);
  }

  Identity at(String now) {
    return new Identity(cluster, directory, version, now, inherited, level, known);
  }

  /** Whether its cluster has run without the releases that this one refuses. */
  boolean refusesOldReleases() {
    return level >= OldestRelease.LEVEL;
  }

  Identity refusingOldReleases() {
    return new Identity(
        cluster, directory, version, address, inherited, OldestRelease.LEVEL, known);
  }

  /** This identity without the mark {@code inherited}, so that any cluster accepts its data. */
  Identity accepted() {
    return inCluster(cluster);
  }

  Identity knowing(Known news) {
    if (known.contains(news)) {
      return this;
    }
    List<Known> all = new ArrayList<>(known);
    all.removeIf(each -> each.directory().equals(news.directory()));
    List<Known> sameName = all.stream().filter(each -> each.node().equals(news.node())).toList();
    if (sameName.size() >= MAX_OF_A_NAME) {
      all.remove(sameName.getFirst());
    } else if (all.size() >= MAX_KNOWN) {
      all.removeFirst();
    }
    all.add(news);
    return withKnown(all);
  }

  Identity withKnown(List<Known> all) {
    return new Identity(cluster, directory, version, address, inherited, level, all);
  }

  /** One line for each part. */
  public String text() {
    return line("cluster", cluster)
        + line("directory", directory)
        + line("version", version.toString())
        + line("address", address)
        + line("inherited", inherited ? "yes" : "")
        + line("level", level == 0 ? "" : Integer.toString(level))
        + known.stream()
            .map(each ->
                String.join(
                    " ", each.node(), each.directory(), each.version().toString(), each.address()))
            .map(words -> line("knows", words))
            .collect(Collectors.joining());
  }

  private static String line(String name, String value) {
    return value.isEmpty() ? "" : name + " " + value + "\n";
  }

  /** Empty if the text is malformed. Lines and words that later releases add are passed over. */
  public static Optional<Identity> parse(String text) {
    List<String[]> lines = text.lines().map(line -> line.split(" ", -1)).toList();
    try {
      return Optional.of(
          new Identity(
              value(lines, "cluster"),
              value(lines, "directory"),
              Version.parse(value(lines, "version")),
              value(lines, "address"),
              value(lines, "inherited").equals("yes"),
              Integer.parseInt("0" + value(lines, "level")),
              lines.stream()
                  .filter(words -> words[0].equals("knows"))
                  .map(words -> new Known(words[1], words[2], Version.parse(words[3]), words[4]))
                  .toList()));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }

  private static String value(List<String[]> lines, String name) {
    return lines.stream()
        .filter(words -> words[0].equals(name))
        .map(words -> words[1])
        .findFirst()
        .orElse("");
  }
}
