package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.ScanPages;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A view of {@link KeyValues} whose methods wait for their result, for virtual threads. Keys and
 * values are text in UTF-8. Don't use it where waiting is forbidden, such as in an actor or in a
 * callback of {@link KeyValues}.
 *
 * <p>Methods throw {@link RefusedException} if the operation was certainly not done, and {@link
 * UnknownOutcomeException} if it may have been. A read of bytes that are not UTF-8 is refused too.
 */
public final class Texts {
  /**
   * A key was set to {@code value} or, if that is empty, deleted or expired. Bytes that are not
   * UTF-8 become U+FFFD here, since a watch has to continue.
   */
  public record Change(String key, Optional<String> value) {}

  /**
   * A part of a {@linkplain #scan scan}.
   *
   * @param entries keys and their values, in the order of the keys' bytes
   * @param next the argument {@code after} for the next page; empty if this is the last one
   */
  public record Page(Map<String, String> entries, Optional<String> next) {}

  /** How many elements {@link #forEach} reads at a time. */
  static final int PAGE = 1000;

  private static final int REPLACEMENT = 0xfffd;

  private final KeyValues store;

  Texts(KeyValues store) {
    this.store = store;
  }

  /** Returns a view for keys that hold a set. */
  public TextSets sets() {
    return new TextSets(store.sets());
  }

  /** Returns a view for keys that hold a hash. */
  public TextHashes hashes() {
    return new TextHashes(store.hashes());
  }

  public Optional<String> get(String key) {
    return await(store.get(Key.utf8(key))).map(found -> text(key, found.value()));
  }

  /** Reads several keys; see {@link KeyValues#getMany}. The values are in the order of the keys. */
  public List<Optional<String>> getMany(List<String> keys) {
    List<Optional<Result.Found>> found =
        keys.isEmpty() ? List.of() : await(store.getMany(keys.stream().map(Key::utf8).toList()));
    return IntStream.range(0, keys.size())
        .mapToObj(i -> found.get(i).map(one -> text(keys.get(i), one.value())))
        .toList();
  }

  /** Returns whether a key of any type exists. */
  public boolean contains(String key) {
    return await(store.contains(Key.utf8(key)));
  }

  /**
   * Reads up to {@code limit} keys that start with {@code prefix}, and their values. Leaves out
   * those that hold a collection.
   *
   * @param after empty for the first page
   */
  public Page scan(String prefix, Optional<String> after, int limit) {
    Result.Page page = await(store.scan(Bytes.utf8(prefix), after.map(Key::utf8), limit));
    LinkedHashMap<String, String> entries = new LinkedHashMap<>();
    page.entries()
        .forEach(entry -> {
          Bytes name = entry.key().bytes();
          String key = text(name.toString(), name);
          entries.put(key, text(key, entry.value()));
        });
    return new Page(
        Collections.unmodifiableMap(entries),
        page.more() ? Optional.of(entries.sequencedKeySet().getLast()) : Optional.empty());
  }

  /**
   * Decodes the value of {@code key}. Refuses invalid UTF-8, since a caller might write the damaged
   * text back.
   */
  static String text(String key, Bytes bytes) {
    String text = bytes.utf8();
    if (text.indexOf(REPLACEMENT) >= 0 && !Bytes.utf8(text).equals(bytes)) {
      throw new RefusedException(
          RefusalKind.OTHER.with(
              "the key %s has bytes that are not UTF-8: read them with KeyValues, not with texts()"
                  .formatted(key)));
    }
    return text;
  }

  public void set(String key, String value) {
    await(store.set(Key.utf8(key), Bytes.utf8(value)));
  }

  /** Sets a key that expires {@code ttl} after the write. */
  public void set(String key, String value, Duration ttl) {
    await(store.set(Key.utf8(key), Bytes.utf8(value), ttl));
  }

  /** Sets a key that does not exist. Returns false if it does. */
  public boolean setIfAbsent(String key, String value) {
    return holds(store.setIf(Condition.ABSENT, Key.utf8(key), Bytes.utf8(value)));
  }

  /** Sets a key that does not exist, and lets it expire. Returns false if it does exist. */
  public boolean setIfAbsent(String key, String value, Duration ttl) {
    return holds(store.setIf(Condition.ABSENT, Key.utf8(key), Bytes.utf8(value), ttl));
  }

  /**
   * Replaces the value {@code expected} and keeps the key's TTL. Returns false if the key has
   * another value or none, where the stage of {@link KeyValues#compareAndSet} fails.
   */
  public boolean compareAndSet(String key, String expected, String replacement) {
    return holds(store.compareAndSet(Key.utf8(key), Bytes.utf8(expected), Bytes.utf8(replacement)));
  }

  /** Deletes a key. Returns whether it existed. */
  public boolean delete(String key) {
    return await(store.delete(Key.utf8(key)));
  }

  /** Returns the remaining TTL of a key of any type; empty if it has none, or does not exist. */
  public Optional<Duration> ttl(String key) {
    return await(store.ttl(Key.utf8(key)));
  }

  /** Lets a key of any type expire after {@code ttl}. Returns false if it does not exist. */
  public boolean expire(String key, Duration ttl) {
    return await(store.expire(Key.utf8(key), ttl));
  }

  /** Removes the TTL of a key of any type. Returns false if it has none. */
  public boolean persist(String key) {
    return await(store.persist(Key.utf8(key)));
  }

  /** Adds {@code delta} and returns the new number. An absent key counts as 0. */
  public long increment(String key, long delta) {
    return await(store.increment(Key.utf8(key), delta));
  }

  /** Reads the key from each replica separately; see {@link KeyValues#quorumGet}. */
  public QuorumGet quorumGet(String key) {
    return store.quorumGet(Key.utf8(key));
  }

  /**
   * Watches the keys that start with {@code prefix}; see {@link KeyValues#watch}. Waits until it
   * has begun: every later change is reported.
   */
  public Watch watch(String prefix, Consumer<Change> change, Consumer<Changes.Gap> gap) {
    Consumer<Changes.Event> decoded =
        event ->
            change.accept(new Change(event.key().bytes().utf8(), event.value().map(Bytes::utf8)));
    return begun(store.watch(Bytes.utf8(prefix), decoded, gap), Watch::close);
  }

  /** Publishes a message; see {@link PubSub#publish}. */
  public long publish(String channel, String message) {
    return await(store.pubSub().publish(Bytes.utf8(channel), Bytes.utf8(message)));
  }

  /**
   * Subscribes to a channel; see {@link PubSub#subscribe}. Waits until every later message is
   * reported. Bytes that are not UTF-8 become U+FFFD.
   */
  public Subscription subscribe(String channel, Consumer<String> listener, Runnable lost) {
    Consumer<PubSub.Message> decoded = message -> listener.accept(message.body().utf8());
    return begun(
        store.pubSub().subscribe(List.of(Bytes.utf8(channel)), decoded, lost), Subscription::close);
  }

  /**
   * Subscribes like {@link #subscribe} to the channels that match a glob pattern.
   *
   * @param listener gets the channel and the message
   */
  public Subscription subscribeToPattern(
      String pattern, BiConsumer<String, String> listener, Runnable lost) {
    Consumer<PubSub.Message> decoded =
        message -> listener.accept(message.channel().utf8(), message.body().utf8());
    return begun(
        store.pubSub().subscribeToPatterns(List.of(Bytes.utf8(pattern)), decoded, lost),
        Subscription::close);
  }

  /** Waits until a watch or a subscription has begun. */
  static <T> T begun(CompletionStage<T> stage, Consumer<T> close) {
    try {
      return await(stage);
    } catch (UnknownOutcomeException e) { // interrupted: nobody else could close it
      var ignored = stage.thenAccept(close);
      throw e;
    }
  }

  /**
   * Takes a lock, a key that nothing else uses. Waits while somebody else has it.
   *
   * @param lease how long it stays taken if this JVM ends without closing it; at least a second.
   *     The lock is renewed after a third of it. With five seconds or more, there is time for a
   *     second attempt if a node fails then.
   */
  public Lock lock(String key, Duration lease) {
    Optional<Lock> lock = tryLock(key, lease);
    while (lock.isEmpty()) {
      pause();
      lock = tryLock(key, lease);
    }
    return lock.get();
  }

  /** Takes a lock like {@link #lock}, or returns nothing if somebody else has it. */
  public Optional<Lock> tryLock(String key, Duration lease) {
    return tryLock(key, lease, "");
  }

  /** Like {@link #tryLock(String, Duration)}, and the key's value begins with the owner's name. */
  public Optional<Lock> tryLock(String key, Duration lease, String owner) {
    return Lock.tryLock(store, Key.utf8(key), lease, owner);
  }

  private static void pause() {
    try {
      Thread.sleep(ThreadLocalRandom.current().nextLong(50, 150)); // jitter
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RefusedException(
          new Refusal.Unavailable("the thread was interrupted while it waited for a lock"));
    }
  }

  static boolean holds(CompletionStage<?> conditional) {
    try {
      await(conditional);
      return true;
    } catch (RefusedException e) {
      if (e.refusal() instanceof Refusal.ConditionFailed) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Passes on each element of a collection.
   *
   * @param scan reads a page of those after a name
   */
  static void forEach(
      Function<Optional<Bytes>, CompletionStage<Result.Elements>> scan, Consumer<Element> action) {
    ScanPages<Element> pages =
        new ScanPages<>(
            PAGE,
            (last, into) -> {
              Result.Elements page = await(scan.apply(last.map(Element::name)));
              return into.addAll(page.elements()) && page.more();
            });
    while (pages.hasNext()) {
      pages.next().forEach(action);
    }
  }

  /** Waits for a stage. Throws new exceptions, so that their stack traces show the caller. */
  static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnknownOutcomeException("the thread was interrupted while it waited");
    } catch (ExecutionException e) {
      throw switch (e.getCause()) {
        case RefusedException refused -> new RefusedException(refused.refusal());
        case UnknownOutcomeException unknown ->
            new UnknownOutcomeException(String.valueOf(unknown.getMessage()));
        case null, default -> new IllegalStateException(e);
      };
    }
  }
}
