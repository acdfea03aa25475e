package dev.memdi.routing;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.linearizability.PlainStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A keyspace with one shard, which executes each request at once. It remembers all changes. */
public class PlainRouter extends FakeRouter {
  private static final Assurance ASSURANCE = new Assurance.Linearizable();

  private final PlainStore store = new PlainStore();
  private final List<Changes.Event> history = new ArrayList<>();
  private long revision;

  Outcome execute(Operation operation) {
    Map<Key, Result.Entry> before = entries();
    Revision now = new Revision(++revision);
    Outcome outcome = PlainStore.told(store.apply(operation, 0, now), ASSURANCE);
    Map<Key, Result.Entry> after = entries();
    before.keySet().stream()
        .filter(key -> !after.containsKey(key))
        .forEach(key -> history.add(new Changes.Event(key, now, Optional.empty(), List.of())));
    after.values().stream()
        .filter(entry -> entry.revision().equals(now))
        .forEach(entry ->
            history.add(
                new Changes.Event(entry.key(), now, Optional.of(entry.value()), List.of())));
    return outcome;
  }

  /** Everything in the keyspace. */
  Map<Key, Result.Entry> entries() {
    Operation.Scan all = new Operation.Scan(Bytes.EMPTY, Optional.empty(), Integer.MAX_VALUE);
    Map<Key, Result.Entry> entries = new TreeMap<>();
    ((Result.Page) store.apply(all, 0, Revision.NONE))
        .entries()
        .forEach(entry -> entries.put(entry.key(), entry));
    return entries;
  }

  @Override
  public void submit(Submission submission) {
    submission.complete(execute(submission.operation()));
  }

  @Override
  public Glance glance(int shard, Consistency consistency) {
    return this::execute;
  }

  @Override
  public void raise(
      int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    revision = Math.max(revision, floor.index());
    whenDone.accept(Optional.empty());
  }

  @Override
  public Keyspace keyspace() {
    return Keyspaces.single(1, Durability.MEMORY).byDefault();
  }

  @Override
  public int shardOf(Key key) {
    return 0;
  }

  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    whenDone.accept(
        new Changes(
            shard,
            from,
            revision + 1,
            false,
            history.stream()
                .filter(event -> event.revision().index() >= from)
                .filter(event -> event.key().bytes().startsWith(prefix))
                .toList()));
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    List<Result.Entry> page = List.copyOf(entries().values());
    whenDone.accept(
        new ShardCopy.Opening.Opened(
            new ShardCopy() {
              @Override
              public long revision() {
                return revision;
              }

              @Override
              public void next(Consumer<Next> whenDone) {
                whenDone.accept(new Next.Page(page, false));
              }

              @Override
              public void close() {}
            }));
  }

  @Override
  public void copyAll(
      Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
    copy(0, opening -> whenOpen.accept(List.of(((ShardCopy.Opening.Opened) opening).copy())));
  }
}
