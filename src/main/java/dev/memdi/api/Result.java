package dev.memdi.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The result of an operation that was executed. */
public sealed interface Result {

  /** The key exists; {@code ttl} is the rest of its TTL, if it has one. */
  record Found(Bytes value, Revision revision, Optional<Duration> ttl) implements Result {}

  /** The key does not exist. */
  record Missing() implements Result {}

  /**
   * The concurrent values (siblings) of a key, the latest first.
   *
   * @param context for a write that replaces them
   */
  record Versions(List<Found> versions, Context context) implements Result {
    public Versions {
      versions = List.copyOf(versions);
    }
  }

  /** The key was set; {@code created} is true if it did not exist before. */
  record Written(Revision revision, boolean created) implements Result {}

  /** The key was deleted at {@code revision}; {@code existed} is false if it did not exist. */
  record Deleted(Revision revision, boolean existed) implements Result {}

  /** The new value after an increment or an append. */
  record Updated(Bytes value, Revision revision) implements Result {}

  /** One result for each part of the operation, in the same order. */
  record Many(List<Result> results) implements Result {
    public Many {
      results = List.copyOf(results);
    }
  }

  /** A page of entries in key order; {@code more} is true if further keys follow. */
  record Page(List<Entry> entries, boolean more) implements Result {
    public Page {
      entries = List.copyOf(entries);
    }

    /** The key after which the next page starts; empty if this page is the last. */
    @Internal
    public Optional<Key> resumeAfter() {
      return more && !entries.isEmpty() ? Optional.of(entries.getLast().key()) : Optional.empty();
    }
  }

  /** Elements of a collection; {@code more} is true if further ones follow. */
  record Elements(List<Element> elements, boolean more) implements Result {
    public Elements {
      elements = PackedList.immutable(elements);
    }
  }

  /** A number: of keys, or of what the operation says. */
  record Counted(long keys) implements Result {}

  /** The reply to a Redis command. */
  record Replied(ReplyValue value) implements Result {}

  /** One of several steps was certainly not executed. */
  record Failed(Refusal refusal) implements Result {}

  /** A key of a page, with its value. */
  record Entry(Key key, Bytes value, Revision revision, Optional<Duration> ttl) {}
}
