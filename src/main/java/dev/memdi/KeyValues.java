package dev.memdi;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Context;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.KeyspaceInfo;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.client.Backend;
import dev.memdi.client.CommandTarget;
import dev.memdi.client.RedisConnections;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The Java API of the key-value store. The configuration sets the consistency of reads and the
 * acknowledgement of writes; {@link #with(Ack)} and {@link #with(Consistency)} override it. A stage
 * fails with {@link RefusedException} if the operation was certainly not done, and with {@link
 * UnknownOutcomeException} if it may have been.
 *
 * <p>Stages complete on a thread of the store, so don't block in their callbacks.
 */
public final class KeyValues {
  private final Backend backend;
  private final Optional<Ack> ack;
  private final Optional<Consistency> read;
  private final Optional<Duration> timeout;

  KeyValues(Backend backend) {
    this(backend, Optional.empty(), Optional.empty(), Optional.empty());
  }

  private KeyValues(
      Backend backend, Optional<Ack> ack, Optional<Consistency> read, Optional<Duration> timeout) {
    this.backend = backend;
    this.ack = ack;
    this.read = read;
    this.timeout = timeout;
  }

  /** Returns a view of this store whose writes wait for {@code ack}. */
  public KeyValues with(Ack ack) {
    return new KeyValues(backend, Optional.of(ack), read, timeout);
  }

  /** Returns a view of this store whose reads have the given consistency. */
  public KeyValues with(Consistency consistency) {
    return new KeyValues(backend, ack, Optional.of(consistency), timeout);
  }

  /** Returns a view of this store whose operations time out after {@code timeout}. */
  public KeyValues within(Duration timeout) {
    Duration valid = Duration.ofNanos(timeout.toNanos()); // throws if it is too long
    return new KeyValues(backend, ack, read, Optional.of(valid));
  }

  /** Like {@link #within}, unless operations time out earlier at the moment. */
  KeyValues withinAtMost(Duration max) {
    Duration present = effectiveTimeout();
    return present.compareTo(max) < 0 ? within(present) : within(max);
  }

  /** How long an operation may take. */
  Duration effectiveTimeout() {
    return timeout.orElseGet(
        () -> backend.withDefaults(new Operation.Count(Bytes.EMPTY)).timeout());
  }

  /** Returns how the keyspace keeps its data. A client's answer may be a minute old. */
  public KeyspaceInfo info() {
    return backend.info();
  }

  /** Returns a view of this store whose methods take text, and wait for their result. */
  public Texts texts() {
    return new Texts(this);
  }

  /** Returns the keys that start with {@code prefix} as a map of objects. */
  public <V> TypedMap<V> map(String prefix, Codec<V> codec) {
    return new TypedMap<>(this, prefix, codec);
  }

  /**
   * Returns a map like {@link #map} that keeps up to {@code capacity} keys in this JVM, until it is
   * closed. Waits until it watches them, and throws like {@link Texts}.
   */
  public <V> NearCache<V> nearCache(String prefix, Codec<V> codec, int capacity) {
    return new NearCache<>(this, prefix, codec, capacity, System::nanoTime);
  }

  /** Returns a view whose writes are committed when they return, so that later reads see them. */
  KeyValues committing() {
    return request(new Operation.Count(Bytes.EMPTY)).ack() == Ack.LEADER ? with(Ack.QUORUM) : this;
  }

  /** Returns a view of this store for keys that hold a set. */
  public Sets sets() {
    return new Sets(this);
  }

  /** Returns a view of this store for keys that hold a hash: fields with a value each. */
  public Hashes hashes() {
    return new Hashes(this);
  }

  /** Returns a view of this store for keys that hold a list. */
  public Lists lists() {
    return new Lists(this);
  }

  /** Returns a view of this store for keys that hold a sorted set. */
  public SortedSets sortedSets() {
    return new SortedSets(this);
  }

  /** Returns a view of this store for keys that hold a stream. */
  public Streams streams() {
    return new Streams(this);
  }

  /** Returns a view of this store for keys that hold a JSON document. */
  public Documents documents() {
    return new Documents(this);
  }

  /** Returns the channels of the cluster, to publish and subscribe. */
  public PubSub pubSub() {
    return new PubSub(this);
  }

  RedisConnections redis() {
    return backend.redis();
  }

  /** Runs a Redis command whose arguments are text; see {@link #call(List)}. */
  public CompletionStage<ReplyValue> call(String... arguments) {
    return call(Stream.of(arguments).map(Bytes::utf8).toList());
  }

  /**
   * Runs any Redis command that needs no state of a connection. The others, such as {@code MULTI}
   * and {@code SUBSCRIBE}, are refused with the name of the method to use. Commands on keys need a
   * keyspace with leaders. Commands about a node, such as {@code INFO}, go to the embedded node, or
   * to one that the client chooses.
   *
   * <p>An error of the command is a refusal with a {@link Refusal.Invalid#commandError}, or the
   * usual one for a wrong type or a missing permission. A blocking command waits until its own
   * timeout. A script that fails by itself keeps its earlier writes, so its error is no refusal but
   * a {@link ReplyValue.Failure}.
   */
  public CompletionStage<ReplyValue> call(List<Bytes> arguments) {
    return begin(arguments).result();
  }

  /** Starts a command like {@link #call(List)}. If its wait is cancelled, the reply is a null. */
  public Wait<ReplyValue> begin(List<Bytes> arguments) {
    return begin(List.copyOf(arguments), false, reply -> reply);
  }

  <T> Wait<T> begin(List<Bytes> arguments, boolean reads, Function<ReplyValue, T> reader) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Runnable cancel = () -> {};
    Optional<String> error = CommandTarget.error(arguments);
    if (error.isPresent()) {
      outcome.complete(new Outcome.Refused(Refusal.Invalid.ofCommand(error.get())));
    } else {
      switch (CommandTarget.of(arguments)) {
        case SHARDS -> cancel = backend.call(arguments, reads, this::request, outcome::complete);
        case MESSAGES -> redis().call(arguments, effectiveTimeout(), outcome::complete);
        case SERVER ->
            redis()
                .call(
                    backend.keyspace(),
                    ack,
                    read,
                    arguments,
                    effectiveTimeout(),
                    outcome::complete);
      }
    }
    return new Wait<>(outcome.thenCompose(KeyValues::reply), reader, cancel);
  }

  private static CompletionStage<ReplyValue> reply(Outcome outcome) {
    return outcome.isRefusedAs(RefusalKind.CANCELLED_BY_APPLICATION)
        ? CompletableFuture.completedStage(ReplyValue.NULL)
        : result(outcome).thenApply(result -> ((Result.Replied) result).value());
  }

  /** Reads a key. Refused if it holds a collection, such as a {@linkplain #hashes hash}. */
  public CompletionStage<Optional<Result.Found>> get(Key key) {
    return done(new Operation.Get(key)).thenApply(KeyValues::found);
  }

  private static Optional<Result.Found> found(Result result) {
    return result instanceof Result.Found found ? Optional.of(found) : Optional.empty();
  }

  public CompletionStage<Boolean> contains(Key key) {
    return done(new Operation.Contains(key)).thenApply(Result.Found.class::isInstance);
  }

  /**
   * Reads several keys at one point in time, unless the read is local or the keyspace leaderless.
   * The results are in the order of {@code keys}, and empty for keys that are absent or hold a
   * collection.
   */
  public CompletionStage<List<Optional<Result.Found>>> getMany(List<Key> keys) {
    return done(new Operation.GetMany(keys), Result.Many.class)
        .thenApply(many -> many.results().stream().map(KeyValues::found).toList());
  }

  public CompletionStage<Result.Written> set(Key key, Bytes value) {
    return done(Operation.Set.of(key, value), Result.Written.class);
  }

  /** Sets a key that expires {@code ttl} after the write. */
  public CompletionStage<Result.Written> set(Key key, Bytes value, Duration ttl) {
    return setIf(Condition.ALWAYS, key, value, ttl);
  }

  /**
   * Sets several keys, all or none, unless the keyspace is leaderless. A bulk load is faster with
   * {@link Operation.SetMany}.
   */
  public CompletionStage<Void> setAll(Map<Key, Bytes> values) {
    List<Operation.Set> sets =
        values.entrySet().stream()
            .map(entry -> Operation.Set.of(entry.getKey(), entry.getValue()))
            .toList();
    Operation.SetMany all = new Operation.SetMany(sets);
    return done(info().leaderless() ? all : all.atomic()).thenAccept(written -> {});
  }

  /** Sets the key if {@code condition} holds; refused with ConditionFailed if it does not. */
  public CompletionStage<Result.Written> setIf(Condition condition, Key key, Bytes value) {
    return done(new Operation.Set(key, value, Expiry.NEVER, condition), Result.Written.class);
  }

  /** Sets the key like {@link #setIf(Condition, Key, Bytes)}, and lets it expire. */
  public CompletionStage<Result.Written> setIf(
      Condition condition, Key key, Bytes value, Duration ttl) {
    return done(
        new Operation.Set(key, value, new Expiry.After(ttl), condition), Result.Written.class);
  }

  /**
   * Replaces the value {@code expected} by {@code replacement} and keeps the key's TTL. If the key
   * has another value or none, <b>the stage fails</b> with a {@link RefusedException} for {@link
   * Refusal.ConditionFailed}, like that of {@link #setIf}. {@link Texts#compareAndSet} returns
   * false instead.
   */
  public CompletionStage<Result.Written> compareAndSet(Key key, Bytes expected, Bytes replacement) {
    return done(
        new Operation.Set(key, replacement, Expiry.KEEP, new Condition.Holds(expected)),
        Result.Written.class);
  }

  /** Deletes a key. Returns whether it existed. */
  public CompletionStage<Boolean> delete(Key key) {
    return done(Operation.Delete.of(key), Result.Deleted.class).thenApply(Result.Deleted::existed);
  }

  /** Returns the remaining TTL of a key of any type; empty if it has none, or does not exist. */
  public CompletionStage<Optional<Duration>> ttl(Key key) {
    return done(new Operation.Contains(key))
        .thenApply(result -> found(result).flatMap(Result.Found::ttl));
  }

  /** Lets a key of any type expire after {@code ttl}. Returns false if it does not exist. */
  public CompletionStage<Boolean> expire(Key key, Duration ttl) {
    return retime(new Step.Retime(key, Optional.of(ttl), Step.When.ALWAYS));
  }

  /** Removes the TTL of a key of any type. Returns false if it has none. */
  public CompletionStage<Boolean> persist(Key key) {
    return retime(new Step.Retime(key, Optional.empty(), Step.When.SOME));
  }

  private CompletionStage<Boolean> retime(Step.Retime step) {
    return done(new Operation.Steps(List.of(), List.of(step)), Result.Many.class)
        .thenCompose(steps ->
            switch (steps.results().getFirst()) {
              case Result.Failed(Refusal.ConditionFailed missing) ->
                  CompletableFuture.completedStage(false);
              case Result.Failed(Refusal why) ->
                  CompletableFuture.failedStage(new RefusedException(why));
              default -> CompletableFuture.completedStage(true);
            });
  }

  public CompletionStage<Result.Deleted> deleteAt(Key key, Revision revision) {
    return done(
        new Operation.Delete(key, new Condition.AtRevision(revision)), Result.Deleted.class);
  }

  /**
   * Reads all values of a key that were written concurrently (siblings), in a leaderless keyspace.
   * {@link #replace} and {@link #forget} take their context.
   */
  public CompletionStage<Result.Versions> versions(Key key) {
    return done(new Operation.GetVersions(key), Result.Versions.class);
  }

  /** Replaces exactly the values that a read has returned with this context. */
  public CompletionStage<Result.Written> replace(Key key, Context context, Bytes value) {
    return setIf(new Condition.Seen(context), key, value);
  }

  /** Deletes exactly the values that a read has returned with this context. */
  public CompletionStage<Result.Deleted> forget(Key key, Context context) {
    return done(new Operation.Delete(key, new Condition.Seen(context)), Result.Deleted.class);
  }

  /** Adds {@code delta} and returns the new number. An absent key counts as 0. */
  public CompletionStage<Long> increment(Key key, long delta) {
    return done(new Operation.Increment(key, delta), Result.Updated.class)
        .thenApply(updated -> Long.parseLong(updated.value().utf8()));
  }

  public CompletionStage<Result.Updated> append(Key key, Bytes suffix) {
    return done(new Operation.Append(key, suffix), Result.Updated.class);
  }

  /** Reads keys in order. Leaves out those that hold a collection. */
  public CompletionStage<Result.Page> scan(Bytes prefix, Optional<Key> after, int limit) {
    return done(new Operation.Scan(prefix, after, limit), Result.Page.class);
  }

  public CompletionStage<Long> count(Bytes prefix) {
    return done(new Operation.Count(prefix), Result.Counted.class).thenApply(Result.Counted::keys);
  }

  /**
   * Applies all changes atomically if all checks hold. Without leaders, the keys need one hash tag.
   */
  public CompletionStage<Result.Many> batch(
      List<Operation.Check> checks, List<Operation.Change> changes) {
    return done(new Operation.Batch(checks, changes), Result.Many.class);
  }

  /**
   * Watches the keys that start with {@code prefix}. Reports every change that is made after the
   * stage has completed, once, until the {@link Watch} is closed or ends. It resumes at another
   * node if one fails.
   *
   * <p>The callbacks run on a virtual thread of the watch, one after the other, and may block.
   * Changes of one key come in order, and those of a batch together. While a callback blocks, the
   * watch holds one page of changes for each shard, and the cluster keeps the next ones. If it runs
   * out of space for them ({@code memdi.store.history-bytes}), the watch has a gap.
   *
   * @param change gets each change of a key
   * @param gap learns that changes are missing; a cache of the keys should read them again
   */
  public CompletionStage<Watch> watch(
      Bytes prefix, Consumer<Changes.Event> change, Consumer<Changes.Gap> gap) {
    return Watch.begin(backend, prefix, effectiveTimeout(), System::nanoTime, change, gap);
  }

  /**
   * Reads the key from each replica separately, to see whether replicas lag. {@link #get} is enough
   * to read the newest value.
   */
  public QuorumGet quorumGet(Key key) {
    return new QuorumGet(backend, key);
  }

  /** Executes any operation and returns its outcome. The stage never fails. */
  public CompletionStage<Outcome> execute(Operation operation) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    backend.submit(request(operation), outcome::complete);
    return outcome;
  }

  private Request request(Operation operation) {
    Request usual = backend.withDefaults(operation);
    return new Request(
        operation,
        ack.orElse(usual.ack()),
        read.orElse(usual.consistency()),
        timeout.orElse(usual.timeout()),
        Optional.empty(),
        Request.Patience.unless(timeout.isPresent()));
  }

  /** Like {@link #execute}, but the stage fails unless the operation was done. */
  <T extends Result> CompletionStage<T> done(Operation operation, Class<T> type) {
    return done(operation).thenApply(type::cast);
  }

  private CompletionStage<Result> done(Operation operation) {
    return execute(operation).thenCompose(KeyValues::result);
  }

  private static CompletionStage<Result> result(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done done -> CompletableFuture.completedStage(done.result());
      case Outcome.Refused refused ->
          CompletableFuture.failedStage(new RefusedException(refused.refusal()));
      case Outcome.Unknown unknown ->
          CompletableFuture.failedStage(new UnknownOutcomeException(unknown.why()));
    };
  }

  /** Reads and changes the keys of a store that hold collections of one type. */
  record CollectionAccess(KeyValues store, CollectionType type) {
    CompletionStage<List<Element>> elements(Key key, ElementQuery query) {
      return read(key, query, Result.Elements.class).thenApply(Result.Elements::elements);
    }

    CompletionStage<Long> size(Key key) {
      return read(key, new ElementQuery.Size(), Result.Counted.class)
          .thenApply(Result.Counted::keys);
    }

    <T extends Result> CompletionStage<T> read(Key key, ElementQuery query, Class<T> result) {
      return store.done(new Operation.Elements(key, type, query), result);
    }

    /** Returns how many elements were added or removed. */
    CompletionStage<Long> count(Key key, ElementEdit edit) {
      return edit(key, edit, Result.Counted.class).thenApply(Result.Counted::keys);
    }

    /** Applies the edit, and lets the key expire {@code ttl} after the write. */
    CompletionStage<Long> count(Key key, ElementEdit edit, Duration ttl) {
      return write(
              List.of(
                  new Step.Alter(key, type, edit),
                  new Step.Alter(key, type, new ElementEdit.Retime(Optional.of(ttl)))),
              Result.Counted.class)
          .thenApply(Result.Counted::keys);
    }

    <T extends Result> CompletionStage<T> edit(Key key, ElementEdit edit, Class<T> result) {
      return write(List.of(new Step.Alter(key, type, edit)), result);
    }

    /** Returns the result of the first step. */
    private <T extends Result> CompletionStage<T> write(List<Step> all, Class<T> result) {
      return store
          .done(new Operation.Steps(List.of(), all), Result.Many.class)
          .thenCompose(steps ->
              steps.results().getFirst() instanceof Result.Failed(Refusal why)
                  ? CompletableFuture.failedStage(new RefusedException(why))
                  : CompletableFuture.completedStage(result.cast(steps.results().getFirst())));
    }
  }
}
