package dev.memdi.cluster.discovery;

import dev.memdi.api.NodeId;
import dev.memdi.api.jdk.Words;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A summary of a node's log of the catalog's shard, read when the node starts.
 *
 * @param replica the owner of the log; the node itself if it has none
 * @param generation the latest of the catalog's that the node has accepted
 * @param term that of the last entry
 * @param index that of the last entry; 0 if there is none
 * @param voters those of the latest configuration in the log; if it is blank, the initial voters
 *     that the node knows of
 */
public record CatalogLog(
    NodeId replica,
    int generation,
    Content content,
    long term,
    long index,
    SortedSet<NodeId> voters) {
  /** The state of a log. */
  public enum Content {
    /** The log of a replica. */
    KEPT,
    /** The node never had a replica of this generation. */
    BLANK,
    /** The node had a replica, or knows that others have. */
    DISCARDED,
    /** The disk fails, or the log is damaged. */
    UNREADABLE
  }

  /** Orders logs by generation, and then as Raft does: by last term and last index. */
  static final Comparator<CatalogLog> ORDER =
      Comparator.comparingInt(CatalogLog::generation)
          .thenComparingLong(CatalogLog::term)
          .thenComparingLong(CatalogLog::index);

  private static final Pattern NODE = Pattern.compile("([^#/,]+)#([0-9a-f]{1,16})");
  private static final Pattern GENERATION = Pattern.compile("\\d{1,9}");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

  public CatalogLog {
    voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
  }

  /** The log of a replica. */
  public static CatalogLog kept(
      NodeId replica, int generation, long term, long index, Collection<NodeId> voters) {
    return new CatalogLog(replica, generation, Content.KEPT, term, index, new TreeSet<>(voters));
  }

  /** The log of a node that never had a replica. */
  public static CatalogLog blank(NodeId self, int generation, Collection<NodeId> initialVoters) {
    return new CatalogLog(self, generation, Content.BLANK, 0, 0, new TreeSet<>(initialVoters));
  }

  /** A log that is gone or can't be read. */
  public static CatalogLog without(Content content, NodeId self, int generation) {
    return new CatalogLog(self, generation, content, 0, 0, Collections.emptySortedSet());
  }

  /** Whether the replica may lead the shard, as far as it knows. */
  boolean isOfVoter() {
    return voters.contains(replica);
  }

  /** One word: {@code generation/content/term/index/replica/voter,voter}. */
  String text() {
    String all = voters.stream().map(NodeId::toString).collect(Collectors.joining(","));
    return "%d/%s/%d/%d/%s/%s".formatted(generation, Words.of(content), term, index, replica, all);
  }

  /** Empty if this release can't read it. */
  static Optional<CatalogLog> parse(String text) {
    String[] parts = text.split("/", -1);
    if (parts.length != 6
        || !GENERATION.matcher(parts[0]).matches()
        || !NUMBER.matcher(parts[2]).matches()
        || !NUMBER.matcher(parts[3]).matches()) {
      return Optional.empty();
    }
    String list = parts[5].isEmpty() ? parts[4] : parts[4] + "," + parts[5];
    List<NodeId> nodes = Arrays.stream(list.split(",", -1)).flatMap(CatalogLog::node).toList();
    return nodes.size() == list.split(",", -1).length
        ? Words.parse(Content.class, parts[1])
            .map(content ->
                new CatalogLog(
                    nodes.getFirst(),
                    Integer.parseInt(parts[0]),
                    content,
                    Long.parseLong(parts[2]),
                    Long.parseLong(parts[3]),
                    new TreeSet<>(nodes.subList(1, nodes.size()))))
        : Optional.empty();
  }

  private static Stream<NodeId> node(String text) {
    Matcher parts = NODE.matcher(text);
    return parts.matches()
        ? Stream.of(new NodeId(parts.group(1), Long.parseUnsignedLong(parts.group(2), 16)))
        : Stream.empty();
  }
}
