package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** {@link Sets} of text, whose methods wait for their result like those of {@link Texts}. */
public final class TextSets {
  private final Sets sets;

  TextSets(Sets sets) {
    this.sets = sets;
  }

  /** Adds a member. Returns false if the set had it. */
  public boolean add(String key, String member) {
    return Texts.await(sets.add(Key.utf8(key), Bytes.utf8(member)));
  }

  /** Adds members. Returns how many of them the set did not have. */
  public long addAll(String key, Collection<String> members) {
    return Texts.await(sets.addAll(Key.utf8(key), bytes(members)));
  }

  /** Adds a member to a set that expires {@code ttl} after the write. */
  public boolean add(String key, String member, Duration ttl) {
    return Texts.await(sets.add(Key.utf8(key), Bytes.utf8(member), ttl));
  }

  /** Adds members to a set that expires {@code ttl} after the write. */
  public long addAll(String key, Collection<String> members, Duration ttl) {
    return Texts.await(sets.addAll(Key.utf8(key), bytes(members), ttl));
  }

  /** Removes a member. Returns false if the set did not have it. */
  public boolean remove(String key, String member) {
    return Texts.await(sets.remove(Key.utf8(key), Bytes.utf8(member)));
  }

  /** Removes members. Returns how many of them the set had. */
  public long removeAll(String key, Collection<String> members) {
    return Texts.await(sets.removeAll(Key.utf8(key), bytes(members)));
  }

  /** Reads all members. Refused if they are too many for one answer; see {@link #forEach}. */
  public Set<String> members(String key) {
    Set<String> members = new LinkedHashSet<>();
    Texts.await(sets.members(Key.utf8(key)))
        .forEach(member -> members.add(Texts.text(key, member)));
    return Collections.unmodifiableSet(members);
  }

  /** Passes each member to {@code action}. Reads a set of any size, in pages. */
  public void forEach(String key, Consumer<String> action) {
    Texts.forEach(
        after -> sets.scan(Key.utf8(key), after, Texts.PAGE),
        element -> action.accept(Texts.text(key, element.name())));
  }

  /** Returns whether the set has a member. */
  public boolean contains(String key, String member) {
    return Texts.await(sets.contains(Key.utf8(key), Bytes.utf8(member)));
  }

  /** Returns the number of members; 0 if the key does not exist. */
  public long size(String key) {
    return Texts.await(sets.size(Key.utf8(key)));
  }

  static List<Bytes> bytes(Collection<String> texts) {
    return texts.stream().map(Bytes::utf8).toList();
  }
}
