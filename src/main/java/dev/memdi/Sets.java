package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A view of {@link KeyValues} for keys that hold a set. They are the sets of the Redis protocol.
 * The first member creates the key, and the last one that is removed deletes it. Changes keep its
 * TTL unless they have one. Methods are refused if the key holds something else.
 */
public final class Sets {
  private final KeyValues.CollectionAccess sets;

  Sets(KeyValues store) {
    this.sets = new KeyValues.CollectionAccess(store, CollectionType.SET);
  }

  /** Adds a member. Returns false if the set had it. */
  public CompletionStage<Boolean> add(Key key, Bytes member) {
    return addAll(key, List.of(member)).thenApply(added -> added > 0);
  }

  /** Adds members. Returns how many of them the set did not have. */
  public CompletionStage<Long> addAll(Key key, Collection<Bytes> members) {
    return sets.count(key, put(members));
  }

  /** Adds a member to a set that expires {@code ttl} after the write. */
  public CompletionStage<Boolean> add(Key key, Bytes member, Duration ttl) {
    return addAll(key, List.of(member), ttl).thenApply(added -> added > 0);
  }

  /** Adds members to a set that expires {@code ttl} after the write. */
  public CompletionStage<Long> addAll(Key key, Collection<Bytes> members, Duration ttl) {
    return sets.count(key, put(members), ttl);
  }

  private static ElementEdit put(Collection<Bytes> members) {
    return new ElementEdit.Put(members.stream().map(Element::named).toList(), false);
  }

  /** Removes a member. Returns false if the set did not have it. */
  public CompletionStage<Boolean> remove(Key key, Bytes member) {
    return removeAll(key, List.of(member)).thenApply(removed -> removed > 0);
  }

  /** Removes members. Returns how many of them the set had. */
  public CompletionStage<Long> removeAll(Key key, Collection<Bytes> members) {
    return sets.count(key, new ElementEdit.Remove(List.copyOf(members)));
  }

  /**
   * Reads all members, in the order of their bytes. Refused if they are too many for one answer
   * ({@code memdi.limits.message}); {@link #scan} reads those.
   */
  public CompletionStage<Set<Bytes>> members(Key key) {
    return sets.elements(key, new ElementQuery.All(false)).thenApply(Sets::names);
  }

  private static Set<Bytes> names(List<Element> elements) {
    Set<Bytes> names = new LinkedHashSet<>();
    elements.forEach(element -> names.add(element.name()));
    return Collections.unmodifiableSet(names);
  }

  /** Returns whether the set has a member. */
  public CompletionStage<Boolean> contains(Key key, Bytes member) {
    return sets.elements(key, new ElementQuery.Named(List.of(member)))
        .thenApply(found -> !found.isEmpty());
  }

  /** Returns the number of members; 0 if the key does not exist. */
  public CompletionStage<Long> size(Key key) {
    return sets.size(key);
  }

  /**
   * Reads at most {@code limit} members that come after {@code after}, in the order of their bytes.
   * There may be fewer. The next page begins after the last one of them.
   */
  public CompletionStage<Result.Elements> scan(Key key, Optional<Bytes> after, int limit) {
    return sets.read(key, new ElementQuery.Page(after, limit), Result.Elements.class);
  }
}
