package dev.memdi.edge.http.data;

import dev.memdi.api.Condition;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The conditional headers {@code If-Match} and {@code If-None-Match} (RFC 9110, 13.1), which
 * compare the revision of a key.
 */
record Conditions(Optional<EntityTags> match, Optional<EntityTags> noneMatch) {
  /** Never holds, since no key has this revision. */
  static final Condition NEVER = new Condition.AtRevision(Revision.NONE);

  /** Limits the retries; each follows a change of the key by another client. */
  private static final int ATTEMPTS = 20;

  static Conditions of(RequestContext context) {
    return new Conditions(tags(context, "If-Match"), tags(context, "If-None-Match"));
  }

  private static Optional<EntityTags> tags(RequestContext context, String name) {
    return context.header(name).map(value -> EntityTags.parse(name, value));
  }

  static HttpHeader tag(Revision revision) {
    return RawHeader.create("ETag", "\"" + revision + "\"");
  }

  /**
   * Whether a write is allowed at this revision, which is {@link Revision#NONE} if there is no key.
   */
  private boolean allow(Revision current) {
    return accept(current) && misses(current);
  }

  /** Whether this revision meets {@code If-None-Match}; if not, a reader already has the value. */
  boolean misses(Revision current) {
    return !noneMatch.map(tags -> tags.matchWeakly(current)).orElse(false);
  }

  /** Whether this revision meets {@code If-Match}. */
  boolean accept(Revision current) {
    return match.map(tags -> tags.matchStrongly(current)).orElse(true);
  }

  /**
   * Submits a write under these conditions. The store takes one condition for each operation, so a
   * list of tags is tried in steps: a refusal contains the current revision, and if that one is
   * allowed, it is the next condition.
   */
  CompletionStage<Outcome.Done> submit(Function<Condition, CompletionStage<Outcome.Done>> write) {
    return arePresent() ? attempt(write, first(), ATTEMPTS) : write.apply(Condition.ALWAYS);
  }

  boolean arePresent() {
    return match.isPresent() || noneMatch.isPresent();
  }

  private CompletionStage<Outcome.Done> attempt(
      Function<Condition, CompletionStage<Outcome.Done>> write, Condition now, int left) {
    return write
        .apply(now)
        .exceptionallyCompose(failure -> {
          Optional<Revision> current = revision(failure).filter(this::allow);
          if (current.isEmpty()) {
            return CompletableFuture.failedFuture(failure);
          }
          return left > 1
              ? attempt(write, Condition.stillAt(current.get()), left - 1)
              : CompletableFuture.failedFuture(
                  new Rejection(Problem.of(new Refusal.Busy("the queue of writes to this key"))));
        });
  }

  /** The key's revision, if {@code failure} is a failed condition. */
  private static Optional<Revision> revision(Throwable failure) {
    return failure instanceof Rejection rejection && rejection.problem().revision().isPresent()
        ? Optional.of(new Revision(rejection.problem().revision().getAsLong()))
        : Optional.empty();
  }

  /**
   * The condition to try first: all of the headers if the store can express them, otherwise a part.
   */
  private Condition first() {
    if (noneMatch.isEmpty() && match.get().any()) {
      return Condition.PRESENT;
    }
    if (allow(Revision.NONE)) {
      return Condition.ABSENT;
    }
    return match.stream()
        .flatMap(tags -> tags.strong().stream())
        .filter(tag -> tag.matches("[1-9]\\d{0,18}") && Long.parseUnsignedLong(tag) > 0)
        .map(tag -> new Revision(Long.parseLong(tag)))
        .filter(this::allow)
        .findFirst()
        .map(Condition::stillAt)
        .orElse(NEVER);
  }

  /**
   * The entity tags in a conditional header, or {@code *} for any existing key. A key's tag is its
   * revision in quotes; other tags are valid but match nothing.
   */
  record EntityTags(boolean any, List<String> strong, List<String> weak) {

    /** Parses the value of the header {@code name}; rejects the request if it is invalid. */
    static EntityTags parse(String name, String value) {
      EntityTags tags =
          new EntityTags(value.strip().equals("*"), new ArrayList<>(), new ArrayList<>());
      if (!tags.any && !tags.read(value)) {
        throw Rejection.invalid(name + " takes '*' or quoted ETags, such as \"42\"");
      }
      return tags;
    }

    /**
     * Parses a list; returns whether it is valid and has a tag. It uses no regular expression,
     * since a long list could overflow the stack.
     */
    private boolean read(String value) {
      boolean separated = true;
      int at = 0;
      while (at < value.length()) {
        char c = value.charAt(at);
        if (c == ' ' || c == '\t' || c == ',') {
          separated |= c == ',';
          at++;
          continue;
        }
        boolean isWeak = value.startsWith("W/", at);
        int quote = isWeak ? at + 2 : at;
        int end = value.startsWith("\"", quote) ? value.indexOf('"', quote + 1) : -1;
        if (!separated || end < 0) {
          return false;
        }
        (isWeak ? weak : strong).add(value.substring(quote + 1, end));
        separated = false;
        at = end + 1;
      }
      return !strong.isEmpty() || !weak.isEmpty();
    }

    /** Strong comparison, for writes: a weak tag matches nothing. */
    boolean matchStrongly(Revision current) {
      return exists(current) && (any || strong.contains(current.toString()));
    }

    /** Weak comparison, for cached values. */
    boolean matchWeakly(Revision current) {
      return matchStrongly(current) || (exists(current) && weak.contains(current.toString()));
    }

    /** Without a key there is no tag, so {@code "0"} matches nothing. */
    private static boolean exists(Revision current) {
      return !current.equals(Revision.NONE);
    }
  }
}
