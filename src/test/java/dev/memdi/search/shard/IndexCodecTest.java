package dev.memdi.search.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.search.shard.IndexAnswer.Header;
import dev.memdi.search.shard.IndexAnswer.Hits;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Search;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of different releases exchange these bytes, so their checksums are pinned. */
class IndexCodecTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes BINARY = Bytes.wrap(new byte[] {0, -1});
  private static final WordCounts COUNTS = new WordCounts(7, 300, Map.of(BINARY, 2L));

  private final CRC32C checksum = new CRC32C();

  private static Search search(String arguments) {
    return SearchOptions.parse(Stream.of(arguments.split(" ")).map(Bytes::utf8).toList(), 1)
        .search();
  }

  @Test
  void requestsKeepTheirFormat() {
    Search all = search("*");
    for (IndexRequest.Body body :
        List.of(
            new IndexRequest.Info(),
            new IndexRequest.TagValues(A),
            all.with(WordCounts.WANTED),
            search("$p PARAMS 2 p x DIALECT 2 VERBATIM SCORER TFIDF WITHSCORES").with(COUNTS),
            search("a SORTBY n DESC RETURN 4 x y AS z LIMIT 3 4"),
            new Search(
                all.query(),
                new Order.ByKey(Optional.of(new Key(BINARY))),
                5,
                all.content().between(1, 2),
                Optional.empty()))) {
      IndexRequest request = new IndexRequest(BINARY, Duration.ofMillis(1500), 1L << 33, body);
      Operation.Fetch fetch = IndexCodec.toOperation(request);
      assertThat(IndexCodec.isRequest(fetch)).isTrue();
      assertThat(IndexCodec.readRequest(fetch)).isEqualTo(request);
      checksum.update(fetch.query().array());
    }
    assertThat(checksum.getValue()).isEqualTo(3557320581L);
    assertThat(IndexCodec.isRequest(ShardStatus.QUERY)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DIALECT 3 RETURN 1 x",
        "LANGUAGE german",
        "INFIELDS 1 f",
        "INKEYS 2 a b",
        "SLOP 0",
        "INORDER",
        "FILTER n (1 +inf",
        "GEOFILTER p 1 2 3 km",
        "HIGHLIGHT FIELDS 1 f TAGS [ ]",
        "SCORER BM25STD.TANH BM25STD_TANH_FACTOR 9"
      })
  void optionInTheOptionalEndIsSent(String option) {
    Search search = search("* " + option);
    IndexRequest request = new IndexRequest(A, Duration.ofSeconds(1), 1, search);

    assertThat(IndexCodec.readRequest(IndexCodec.toOperation(request))).isEqualTo(request);
    assertThat(search.hasNewOptions()).isTrue();
  }

  @Test
  void optionsOfTheLastReleaseAreNotNew() {
    assertThat(search("* LANGUAGE english SCORER DOCSCORE DIALECT 2 RETURN 1 x").hasNewOptions())
        .isFalse();
  }

  @Test
  void answersKeepTheirFormat() {
    List<Hit> hits =
        List.of(
            new Hit(new Key(A), 0.1, -2, Bytes.EMPTY, List.of(A, BINARY)),
            new Hit(new Key(BINARY), 0, Double.NaN, null, List.of()));
    for (IndexAnswer.Body body :
        List.of(
            COUNTS,
            IndexAnswer.Failure.TIMEOUT,
            new IndexAnswer.Tags(List.of(A, BINARY)),
            new IndexAnswer.Info(A, 1, 2, 3, 0.5, "bad", BINARY, "full"),
            new Hits(9, Hits.NOT_KNN, hits))) {
      IndexAnswer answer =
          new IndexAnswer(Optional.of(new Header(A, -5, 2, List.of(BINARY))), body);
      assertThat(IndexCodec.readAnswer(IndexCodec.toResult(answer))).isEqualTo(answer);
      checksum.update(IndexCodec.encodedIn(IndexCodec.toResult(answer)).array());
    }
    assertThat(checksum.getValue()).isEqualTo(1244898749L);
  }

  @Test
  void sortKeysHaveTheOrderOfTheirNumbers() {
    assertThat(
            Stream.of(Double.NEGATIVE_INFINITY, -2.0, -0.5, 0.0, Double.MIN_VALUE, 3.0, 1e300)
                .map(Hit::sortKeyOf))
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(Hit.sortKeyOf(-0.0)).isEqualTo(Hit.sortKeyOf(0));
  }
}
