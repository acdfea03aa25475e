package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The statistics that scores depend on. They are integers, so their sums over shards are exact.
 *
 * @param length the total length of all documents, in a unit that the index chooses
 * @param frequencies the number of documents with each of the query's terms
 */
public record WordCounts(long documents, long length, Map<Bytes, Long> frequencies)
    implements IndexAnswer.Body {

  /** In a request: there are other shards, whose counts have not been collected yet. */
  public static final WordCounts WANTED = new WordCounts(-1, 0, Map.of());

  public static WordCounts sum(List<WordCounts> shards) {
    Map<Bytes, Long> frequencies = new TreeMap<>();
    for (WordCounts shard : shards) {
      shard.frequencies.forEach((term, count) -> frequencies.merge(term, count, Long::sum));
    }
    return new WordCounts(
        shards.stream().mapToLong(WordCounts::documents).sum(),
        shards.stream().mapToLong(WordCounts::length).sum(),
        frequencies);
  }
}
