package dev.memdi.search.shard;

import dev.memdi.api.Key;
import dev.memdi.search.shard.IndexAnswer.Hits;
import dev.memdi.search.shard.IndexRequest.Content;
import dev.memdi.search.shard.IndexRequest.Search;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Chooses the hits whose documents each shard loads. Any of a shard's first {@code offset + count}
 * hits may be on the page, but loading them all would cost many times the reply. If the choice
 * misses a hit, the whole search is repeated, so a document always comes from the view in which it
 * has matched.
 *
 * @param margin the hits that the next choice adds on each side, since writes shift the positions
 */
public record PageContent(List<Content> shards, long margin) {

  /** Up to this position, a page never needs a second round. */
  private static final int MARGIN = 32;

  /** Assumes that the matches are spread evenly, with a tolerance of four standard deviations. */
  public static PageContent estimate(Search search, int offset, int shards) {
    Content content = search.content();
    if (content.hasFields()) {
      long spread =
          shards == 1 ? 0 : MARGIN + 4 * (long) Math.sqrt((double) search.limit() / shards);
      long end = search.limit() / shards + spread;
      content = between(content, offset / shards - spread, Math.min(search.limit(), end));
    }
    return new PageContent(Collections.nCopies(shards, content), 1);
  }

  /** Loads nothing, so that the next round can load exactly the page. */
  public static PageContent none(Search search, int shards) {
    return new PageContent(Collections.nCopies(shards, search.content().between(0, 0)), 0);
  }

  public Content of(int shard) {
    return shards.get(shard);
  }

  /** The choice for another round; empty if all hits of the page have their documents. */
  public Optional<PageContent> corrected(List<Hits> answers, List<Hit> page) {
    if (!of(0).hasFields() || coversAll(answers)) {
      return Optional.empty();
    }
    Set<Key> keys = page.stream().map(Hit::key).collect(Collectors.toSet());
    List<Content> next = new ArrayList<>(shards);
    boolean isComplete = true;
    for (int shard = 0; shard < answers.size(); shard++) {
      List<Hit> hits = answers.get(shard).hits();
      IntSummaryStatistics used =
          IntStream.range(0, hits.size())
              .filter(at -> keys.contains(hits.get(at).key()))
              .summaryStatistics();
      if (used.getCount() > 0) {
        isComplete &= of(shard).includes(used.getMin()) && of(shard).includes(used.getMax());
        next.set(shard, between(of(shard), used.getMin() - margin, used.getMax() + margin + 1));
      }
    }
    return isComplete
        ? Optional.empty()
        : Optional.of(new PageContent(next, Math.min(8 * margin + 1, Integer.MAX_VALUE)));
  }

  private boolean coversAll(List<Hits> answers) {
    for (int shard = 0; shard < answers.size(); shard++) {
      if (of(shard).from() > 0 || of(shard).to() < answers.get(shard).hits().size()) {
        return false;
      }
    }
    return true;
  }

  private static Content between(Content content, long from, long to) {
    return content.between(
        Math.clamp(from, 0, Integer.MAX_VALUE), Math.clamp(to, 0, Integer.MAX_VALUE));
  }
}
