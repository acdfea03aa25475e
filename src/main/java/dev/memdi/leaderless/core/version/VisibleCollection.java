package dev.memdi.leaderless.core.version;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Resolves the headers of a key. Concurrent changes of a collection leave several. The TTL that was
 * set last applies to all of them.
 */
public final class VisibleCollection {
  private VisibleCollection() {}

  /** The other versions of a key. */
  static List<Version> without(List<Version> versions) {
    for (Version version : versions) {
      if (version.isHeader()) {
        return versions.stream().filter(each -> !each.isHeader()).toList();
      }
    }
    return versions; // nearly always
  }

  /** The last header, with the deadline of the collection. Empty if there is none, or no more. */
  public static Optional<Version> of(List<Version> versions, long now) {
    List<Version> headers = headers(versions);
    headers.removeAll(expired(versions, now));
    long deadline = timing(headers).deadline();
    return headers.stream()
        .max(Version.BY_STAMP)
        .map(last -> new Version(last.dot(), last.stamp(), deadline, last.header().orElseThrow()));
  }

  private static List<Version> headers(List<Version> versions) {
    List<Version> headers = new ArrayList<>(versions);
    headers.removeIf(version -> !version.isHeader());
    return headers;
  }

  /**
   * Changes whenever a header is written, also by a node that does not know of the others, and has
   * an earlier time.
   *
   * @param shown what {@link VisibleVersions} has made of these versions
   */
  public static long revision(List<Version> versions, Version shown) {
    List<Version> headers = headers(versions);
    headers.sort(Version.BY_STAMP);
    long revision = 0;
    for (Version header : headers) {
      long timedAt = header.header().orElseThrow().timedAt(); // may be later than the stamp
      revision = (revision * 31 + timedAt) * 31 + header.stamp();
    }
    return headers.isEmpty() ? shown.stamp() : revision & Long.MAX_VALUE;
  }

  /** The TTL of the collection. */
  public static Timing timing(List<Version> versions) {
    Timing timing = Timing.NONE;
    for (Version version : versions) {
      if (version.isHeader()) {
        long setAt = version.header().orElseThrow().timedAt();
        timing = timing.latest(new Timing(version.deadline(), setAt));
      }
    }
    return timing;
  }

  /**
   * The headers of collections that have expired. What was written after the deadline belongs to a
   * new collection, even if its node did not know of the old one.
   */
  public static List<Version> expired(List<Version> versions, long now) {
    List<Version> expired = new ArrayList<>();
    List<Version> left = headers(versions);
    for (long end = timing(left).deadline(); end <= now; end = timing(left).deadline()) {
      long deadline = end;
      left.removeIf(header ->
          (header.deadline() <= deadline || header.stamp() < Version.stampAt(deadline))
              && expired.add(header));
    }
    return expired;
  }
}
