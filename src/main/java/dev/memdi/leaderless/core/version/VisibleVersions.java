package dev.memdi.leaderless.core.version;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Resolves the versions of a key to what readers see. The entries of a counter show as one number,
 * added to the value that the counter was set to.
 */
public final class VisibleVersions {
  private VisibleVersions() {}

  /**
   * The visible versions, the latest first. Of a collection and a concurrent value, only the later
   * one shows. If that has expired, nothing does.
   *
   * @param now in milliseconds of the wall clock
   * @param siblings whether all concurrent versions show, and not just the latest
   */
  public static List<Version> of(List<Version> versions, long now, boolean siblings) {
    List<Version> plain = VisibleCollection.without(versions);
    List<Version> shown = plain(plain, now, siblings);
    if (plain.size() == versions.size()) {
      return shown;
    }
    Optional<Version> collection = VisibleCollection.of(versions, now);
    if (collection.isPresent() && isAfter(collection.get(), shown)) {
      return isAfter(collection.get(), expiredValues(plain, now))
          ? List.of(collection.get())
          : List.of();
    }
    return shown.isEmpty() || isAfter(shown.getFirst(), VisibleCollection.expired(versions, now))
        ? shown
        : List.of();
  }

  /** The visible version of an element. Elements have neither TTLs nor siblings. */
  public static Optional<Version> element(List<Version> versions) {
    return of(versions, 0, false).stream().findFirst();
  }

  /** Whether a version has a later stamp than all of these. */
  public static boolean isAfter(Version version, List<Version> others) {
    for (Version other : others) {
      if (Version.BY_STAMP.compare(version, other) <= 0) {
        return false;
      }
    }
    return true;
  }

  /** The values that have expired, with tombstones. */
  public static List<Version> expiredValues(List<Version> versions, long now) {
    return versions.isEmpty()
        ? versions
        : versions.stream().filter(each -> each.isValue() && each.deadline() <= now).toList();
  }

  private static List<Version> plain(List<Version> versions, long now, boolean siblings) {
    List<Version> values = values(versions, now, siblings);
    Optional<Version> counter = counter(versions, now);
    if (counter.isEmpty()) {
      return values;
    }
    if (values.size() == 1) {
      Optional<Version> sum = sum(values.getFirst(), counter.get());
      if (sum.isPresent()) {
        return List.of(sum.get());
      }
    }
    List<Version> all = new ArrayList<>(values);
    all.add(counter.get());
    all.sort(Version.BY_STAMP.reversed());
    return siblings ? all : all.subList(0, 1);
  }

  /** If the last value has expired, those that it has hidden are gone as well. */
  private static List<Version> values(List<Version> versions, long now, boolean siblings) {
    if (versions.size() == 1) { // nearly always
      Version only = versions.getFirst();
      return only.isCounter() || only.deadline() <= now ? List.of() : versions;
    }
    List<Version> values = new ArrayList<>(versions);
    values.removeIf(Version::isCounter);
    if (siblings) {
      values.removeIf(version -> version.deadline() <= now);
      values.sort(Version.BY_STAMP.reversed());
      return values;
    }
    return values.stream()
        .max(Version.BY_STAMP)
        .filter(version -> version.deadline() > now)
        .stream()
        .toList();
  }

  /** The last value that was set, and has not expired. */
  public static Optional<Version> value(List<Version> versions, long now) {
    return values(VisibleCollection.without(versions), now, false).stream().findFirst();
  }

  /** The sum of the counter entries; empty if there are none. */
  private static Optional<Version> counter(List<Version> versions, long now) {
    List<Version> entries = new ArrayList<>(versions);
    entries.removeIf(version -> !isActive(version) || isExpired(version, versions, now));
    if (entries.isEmpty()) {
      return Optional.empty(); // nearly always
    }
    Version last = entries.getFirst();
    long[] amounts = new long[entries.size()];
    for (int i = 0; i < amounts.length; i++) {
      Version counter = entries.get(i);
      last = Version.BY_STAMP.compare(counter, last) > 0 ? counter : last;
      amounts[i] = counter.counter().orElseThrow().amount();
    }
    return Optional.of(number(last, timing(entries).deadline(), sum(amounts)));
  }

  private static boolean isActive(Version version) {
    return version.isCounter() && !version.isCancelled();
  }

  /** The TTL that the next increment keeps. */
  public static Timing timing(List<Version> versions, long now) {
    return versions.stream().anyMatch(VisibleVersions::isActive)
        ? timing(versions)
        : value(versions, now)
            .filter(value -> value.deadline() != Version.NO_DEADLINE)
            .map(value -> new Timing(value.deadline(), value.stamp()))
            .orElse(Timing.NONE);
  }

  private static Timing timing(List<Version> versions) {
    Timing timing = Timing.NONE;
    for (Version version : versions) {
      if (isActive(version)) {
        timing =
            timing.latest(
                new Timing(version.deadline(), version.counter().orElseThrow().timedAt()));
      }
    }
    return timing;
  }

  /**
   * Whether an entry belongs to an expired counter. An increment may not have known of the
   * deadline.
   */
  public static boolean isExpired(Version counter, List<Version> versions, long now) {
    for (Version version : versions) {
      if (version.isValue()
          && version.deadline() <= now
          && counter.stamp() < Version.stampAt(version.expiresAt())) {
        return true;
      }
    }
    return timing(versions).deadline() <= now;
  }

  /**
   * The versions that have not expired. A partly cancelled counter entry stays until a write
   * deletes it. Otherwise its writer could bring the cancelled part back.
   */
  public static List<Version> unexpired(List<Version> versions, long now) {
    return versions.stream()
        .filter(version ->
            version.isHeader()
                || (version.isCounter()
                    ? version.counter().get().cancelledAt() > 0
                        || !isExpired(version, versions, now)
                    : version.deadline() > now))
        .toList();
  }

  /** The time at which the next of these versions expires, or {@link Version#NO_DEADLINE}. */
  public static long deadline(List<Version> versions) {
    long deadline =
        Math.min(timing(versions).deadline(), VisibleCollection.timing(versions).deadline());
    for (Version version : versions) {
      boolean expires = version.isValue() && !version.isTombstone();
      deadline = expires ? Math.min(deadline, version.deadline()) : deadline;
    }
    return deadline;
  }

  private static Optional<Version> sum(Version value, Version counter) {
    return value
        .number()
        .map(base -> {
          Version last = Version.BY_STAMP.compare(value, counter) < 0 ? counter : value;
          long deadline = Math.min(value.deadline(), counter.deadline());
          long sum = sum(base, counter.number().orElseThrow());
          return number(last, deadline, sum);
        });
  }

  /**
   * Increments are refused before they overflow, but many may be made at once. Then this is the
   * nearest number that there is, whatever their order.
   */
  private static long sum(long... numbers) {
    long high = 0; // and low are a number of 128 bits
    long low = 0;
    for (long number : numbers) {
      low += number;
      boolean carries = Long.compareUnsigned(low, number) < 0;
      high += (number >> 63) + (carries ? 1 : 0);
    }
    return high == low >> 63 ? low : high < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
  }

  private static Version number(Version last, long deadline, long number) {
    return new Version(last.dot(), last.stamp(), deadline, Bytes.utf8(Long.toString(number)));
  }
}
