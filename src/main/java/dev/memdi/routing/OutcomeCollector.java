package dev.memdi.routing;

import dev.memdi.api.Assurance;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.api.resharding.Retirement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Collects the outcomes of an operation's parts and joins them into one. */
public final class OutcomeCollector {
  /**
   * One shard's part of an operation.
   *
   * @param positions where the keys of this part stand in the whole operation
   */
  public record Part(int shard, Operation operation, List<Integer> positions) {}

  /** A larger page is merged with those that wait, which drops what the joined page won't have. */
  private static final long MERGED_BYTES = 1 << 20;

  private final Operation operation;
  private final List<Part> parts;
  private final long answerBytes;
  private final Consumer<Outcome> whenDone;
  private final AtomicReferenceArray<Outcome> outcomes;
  private final AtomicInteger missing;

  /** Refuses a result of more than {@code answerBytes}; a page ends before that. */
  public OutcomeCollector(
      Operation operation, List<Part> parts, long answerBytes, Consumer<Outcome> whenDone) {
    this.operation = operation;
    this.parts = parts;
    this.answerBytes = answerBytes;
    this.whenDone = whenDone;
    this.outcomes = new AtomicReferenceArray<>(parts.size());
    this.missing = new AtomicInteger(parts.size());
  }

  /** Starts all parts. {@code execute} reports the outcome of each once, on any thread. */
  public void start(BiConsumer<Part, Consumer<Outcome>> execute) {
    for (int i = 0; i < parts.size(); i++) {
      int part = i;
      execute.accept(parts.get(i), outcome -> arrived(part, outcome));
    }
  }

  void arrived(int part, Outcome outcome) {
    outcomes.set(part, outcome);
    if (outcome instanceof Outcome.Done(Result.Page page, _)
        && SizeEstimate.of(page) > MERGED_BYTES) {
      mergePages(part);
    }
    if (missing.decrementAndGet() == 0) {
      List<Outcome> all = new ArrayList<>();
      for (int i = 0; i < parts.size(); i++) {
        all.add(outcomes.get(i));
      }
      whenDone.accept(join(all));
    }
  }

  private synchronized void mergePages(int into) {
    List<Result> pages = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Done(Result page, Assurance assurance)) {
        pages.add(page);
        outcomes.set(i, new Outcome.Done(new Result.Page(List.of(), false), assurance));
      }
    }
    outcomes.set(
        into,
        new Outcome.Done(joinResults(pages), ((Outcome.Done) outcomes.get(into)).assurance()));
  }

  private Outcome join(List<Outcome> all) {
    List<Outcome.Done> done = new ArrayList<>();
    List<Result> results = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      switch (all.get(i)) {
        case Outcome.Done part -> {
          done.add(part);
          results.add(part.result());
        }
        // The RoutedRequest forwards these sets, but only if all others are certainly done.
        case Outcome.Refused(Refusal why)
            when operation instanceof Operation.SetMany
                && Retirement.successorIn(why).isPresent() ->
            results.add(
                new Result.Many(
                    Collections.nCopies(parts.get(i).positions().size(), new Result.Failed(why))));
        case Outcome.Refused refused -> {
          return operation instanceof Operation.Write ? partly(all, refused) : refused;
        }
        case Outcome.Unknown unknown -> {
          return unknown;
        }
      }
    }
    if (done.isEmpty()) {
      return all.getFirst();
    }
    Result joined = joinResults(results);
    long size = operation instanceof Operation.GetMany ? SizeEstimate.of(joined) : 0;
    Assurance weakest =
        done.stream().map(Outcome.Done::assurance).reduce(OutcomeCollector::weaker).orElseThrow();
    return size <= answerBytes
        ? new Outcome.Done(joined, weakest)
        : new Outcome.Refused(new Refusal.TooLarge("the answer", size, answerBytes));
  }

  /** A write that some shards have applied and another has refused has an unknown outcome. */
  private static Outcome partly(List<Outcome> all, Outcome.Refused refused) {
    boolean allRefused = all.stream().allMatch(Outcome.Refused.class::isInstance);
    return allRefused
        ? refused
        : new Outcome.Unknown(
            "done in part, because one shard refused: " + refused.refusal().message());
  }

  private Result joinResults(List<Result> results) {
    return switch (operation) {
      case Operation.Count count ->
          new Result.Counted(results.stream().mapToLong(r -> ((Result.Counted) r).keys()).sum());
      case Operation.Fetch draw ->
          KeyDraw.toResult(
              DrawnKey.join(
                  results.stream().map(KeyDraw::drawn).toList(), KeyDraw.of(draw).seed()));
      case Operation.Scan scan -> joinPages(scan.limit(), results);
      case Operation.Names names -> joinPages(names.limit(), results);
      default -> inPlace(results);
    };
  }

  /**
   * Joins the first entries of all pages. If a shard has more entries than its page, nothing is
   * known beyond the page's last key, so the joined page ends there at the latest.
   */
  private Result joinPages(int limit, List<Result> results) {
    List<Result.Page> pages = results.stream().map(Result.Page.class::cast).toList();
    Optional<Key> end =
        pages.stream()
            .filter(page -> page.more() && !page.entries().isEmpty())
            .map(page -> page.entries().getLast().key())
            .min(Comparator.naturalOrder());
    List<Result.Entry> all =
        pages.stream()
            .flatMap(page -> page.entries().stream())
            .sorted(Comparator.comparing(Result.Entry::key))
            .toList();
    List<Result.Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (Result.Entry entry : all) {
      bytes += SizeEstimate.of(entry);
      boolean known = end.isEmpty() || entry.key().compareTo(end.get()) <= 0;
      if (!known || entries.size() == limit || (bytes > answerBytes && !entries.isEmpty())) {
        break;
      }
      entries.add(entry);
    }
    return new Result.Page(entries, end.isPresent() || entries.size() < all.size());
  }

  private Result inPlace(List<Result> results) {
    int size = parts.stream().mapToInt(part -> part.positions().size()).sum();
    Result[] joined = new Result[size];
    for (int i = 0; i < results.size(); i++) {
      List<Result> part = ((Result.Many) results.get(i)).results();
      for (int j = 0; j < part.size(); j++) {
        joined[parts.get(i).positions().get(j)] = part.get(j);
      }
    }
    return new Result.Many(Arrays.asList(joined));
  }

  public static Assurance weaker(Assurance a, Assurance b) {
    if (a instanceof Assurance.Acknowledged x && b instanceof Assurance.Acknowledged y) {
      return x.reached().compareTo(y.reached()) <= 0 ? x : y;
    }
    if (a instanceof Assurance.Copies x && b instanceof Assurance.Copies y) {
      return new Assurance.Copies(
          x.reached().compareTo(y.reached()) <= 0 ? x.reached() : y.reached(),
          Math.min(x.have(), y.have()),
          Math.max(x.all(), y.all()));
    }
    if (a instanceof Assurance.Replicas x && b instanceof Assurance.Replicas y) {
      return x.asked() <= y.asked() ? x : y;
    }
    Duration staleness = staleness(a).compareTo(staleness(b)) >= 0 ? staleness(a) : staleness(b);
    return a instanceof Assurance.Linearizable && b instanceof Assurance.Linearizable
        ? a
        : new Assurance.Stale(staleness);
  }

  private static Duration staleness(Assurance assurance) {
    return assurance instanceof Assurance.Stale stale ? stale.staleness() : Duration.ZERO;
  }
}
