package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * A shard's answer to an {@link IndexRequest}.
 *
 * @param header empty if the shard has no such index
 */
public record IndexAnswer(Optional<Header> header, Body body) {

  public static final IndexAnswer NO_INDEX =
      new IndexAnswer(Optional.empty(), new Failure("no such index"));

  /** An estimate of its memory. Short values take many times their encoded size. */
  public long decodedBytes() {
    return switch (body) {
      case Hits found -> found.hits().stream().mapToLong(Hit::bytes).sum();
      case Tags(List<Bytes> values) -> values.stream().mapToLong(tag -> 40L + tag.length()).sum();
      case WordCounts counts -> 128L * counts.frequencies().size();
      case Failure _, Info _ -> 0;
    };
  }

  /**
   * The definition that a shard has used. Only answers with equal headers may be merged.
   *
   * @param prefixes at least one; the asking node checks its user's permissions against them
   */
  public record Header(Bytes name, long identity, long version, List<Bytes> prefixes) {}

  /** The result of the request. */
  public sealed interface Body permits Failure, Hits, Tags, Info, WordCounts {}

  /** The error reply for the client: bad syntax, a timeout, a memory bound or a failed index. */
  public record Failure(String line) implements Body {
    public static final Failure TIMEOUT = new Failure("Timeout limit was reached");
  }

  /**
   * The number of matches, and the first of them in the requested order.
   *
   * @param nearest the K of a KNN query, or else {@link #NOT_KNN}. The hits are then the shard's K
   *     nearest, whatever the order and the limit, since only the merge finds which of them match.
   */
  public record Hits(long total, int nearest, List<Hit> hits) implements Body {
    public static final int NOT_KNN = -1;
  }

  /** The distinct values of a tag field. */
  public record Tags(List<Bytes> values) implements Body {}

  /**
   * The definition and the state of an index.
   *
   * @param definition the value of its hidden key
   * @param failures the documents that are left out for a bad value
   * @param progress of the build, from 0 to 1; exactly 1 only if the index is ready
   * @param lastError why {@code lastErrorKey} was left out; empty if no document was
   * @param failure why the whole index has failed; empty if it has not
   */
  public record Info(
      Bytes definition,
      long documents,
      long failures,
      long bytes,
      double progress,
      String lastError,
      Bytes lastErrorKey,
      String failure)
      implements Body {

    /** The state of a whole index. Its errors are those of the first shard that has any. */
    public static Info sum(List<Info> shards) {
      Info first = shards.getFirst();
      Info withError =
          shards.stream().filter(it -> !it.lastError.isEmpty()).findFirst().orElse(first);
      return new Info(
          first.definition,
          shards.stream().mapToLong(Info::documents).sum(),
          shards.stream().mapToLong(Info::failures).sum(),
          shards.stream().mapToLong(Info::bytes).sum(),
          shards.stream().mapToDouble(Info::progress).average().orElseThrow(),
          withError.lastError,
          withError.lastErrorKey,
          shards.stream().map(Info::failure).filter(it -> !it.isEmpty()).findFirst().orElse(""));
    }
  }
}
