package dev.memdi.edge.resp.client;

import dev.memdi.api.CollectionRevision;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.Router;
import dev.memdi.routing.command.CommandBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys that a client watches for its next transaction. The write checks their revisions. An
 * absent key has none, so the shard's history tells whether it was created and deleted again.
 */
public final class WatchedKeys {
  /** The memory of a watched key, without its name. */
  private static final int KEY_BYTES = 128;

  private final Map<Key, Revision> revisions = new LinkedHashMap<>();
  private final List<Operation.UnchangedSince> absent = new ArrayList<>();
  private long weight;
  private boolean hasFailed;
  private int generation; // the first shard of those whose histories the absent keys rely on

  /** The approximate memory of the keys. */
  long weight() {
    return weight;
  }

  public int size() {
    return revisions.size();
  }

  /** Whether there was no {@code WATCH}, not even a refused one. */
  public boolean isUnused() {
    return revisions.isEmpty() && !hasFailed;
  }

  /**
   * Plans {@code WATCH}. A key that is watched already keeps its first revision.
   *
   * @param limit in bytes, since all keys travel in the request of the transaction
   */
  public Plan add(List<Key> keys, Client client, long limit) {
    long heavier = weight + weightOf(keys.stream().filter(key -> !revisions.containsKey(key)));
    if (heavier > limit) {
      throw new CommandException(new Refusal.TooLarge("the list of watched keys", heavier, limit));
    }
    boolean isLeaderless = client.router().keyspace().isLeaderless();
    CommandBatch batch = new CommandBatch(client.router(), client.options());
    List<Step> peeks = keys.stream().<Step>map(Step.Peek::new).toList();
    int shard = batch.router().shardOf(keys.getFirst());
    Router.Glance glance =
        isLeaderless || !batch.areOneRead(peeks)
            ? null
            : batch.router().glance(shard, batch.options().consistencyOf(shard));
    StepAnswers direct = glance == null ? null : batch.readDirectly(peeks, glance);
    if (direct != null) {
      return note(keys, at -> direct.part(at, at + 1), client);
    }
    for (Key key : keys) {
      List<Step> steps = isLeaderless ? withElements(key) : List.of(new Step.Peek(key));
      var _ = batch.add(steps);
    }
    return Plan.<CommandBatch>after(
        whenDone -> batch.submit(() -> whenDone.accept(batch)),
        _ -> note(keys, batch::answers, client));
  }

  private Plan note(List<Key> keys, IntFunction<StepAnswers> answers, Client client) {
    Map<Key, Revision> found = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      found.put(keys.get(i), revision(answers.apply(i)));
    }
    found.keySet().removeAll(revisions.keySet());
    generation = absent.isEmpty() ? client.router().keyspace().first() : generation;
    return noteAbsent(absentByShard(found, client).iterator(), found, client);
  }

  /** Makes the next {@code EXEC} return nil, since a refused {@code WATCH} protects no key. */
  void fail() {
    hasFailed = true;
  }

  private static long weightOf(Stream<Key> keys) {
    return keys.mapToLong(key -> KEY_BYTES + key.bytes().length()).sum();
  }

  /** In a leaderless keyspace, the revision of a collection depends on its elements too. */
  private static List<Step> withElements(Key key) {
    return Stream.<Step>concat(
            Stream.of(new Step.Peek(key)),
            Arrays.stream(CollectionType.values())
                .filter(type -> !type.needsCommands())
                .map(type -> new Operation.Elements(key, type, new ElementQuery.All(true)))
                .map(Step.Inspect::new))
        .toList();
  }

  private static Revision revision(StepAnswers answers) {
    if (!(answers.result(0) instanceof Result.Found found)) {
      return Revision.NONE;
    }
    for (int step = 1; step < answers.size(); step++) {
      if (!answers.isOfWrongType(step)) {
        return CollectionRevision.of(found.revision(), answers.elements(step));
      }
    }
    return found.revision();
  }

  private static Iterable<List<Key>> absentByShard(Map<Key, Revision> found, Client client) {
    if (!client.router().hasLeaders() || !found.containsValue(Revision.NONE)) {
      return List.of();
    }
    return found.keySet().stream()
        .filter(key -> Revision.NONE.equals(found.get(key)))
        .collect(Collectors.groupingBy(client.router()::shardOf))
        .values();
  }

  private Plan noteAbsent(Iterator<List<Key>> byShard, Map<Key, Revision> found, Client client) {
    if (!byShard.hasNext()) {
      revisions.putAll(found);
      weight += weightOf(found.keySet().stream());
      return Plan.now(Reply.OK);
    }
    List<Key> keys = byShard.next();
    return readHistory(
        new Operation.UnchangedSince(keys, Revision.NONE),
        client.read(),
        client,
        present -> {
          absent.add(new Operation.UnchangedSince(keys, present));
          return noteAbsent(byShard, found, client);
        });
  }

  /**
   * Continues with {@code rest}, unless a {@code WATCH} has failed, or an absent key may have
   * existed since it was watched.
   */
  public Plan ifIntact(Client client, Supplier<Plan> rest) {
    if (hasFailed) {
      return Plan.now(Reply.NULL_ARRAY);
    }
    return absent.isEmpty()
        ? rest.get()
        : readHistory(
            absent.removeLast(),
            Consistency.LINEARIZABLE,
            client,
            present -> {
              // The history may not reach back to WATCH, and never does beyond a resharding.
              hasFailed =
                  present.equals(Revision.NONE) || client.router().keyspace().first() != generation;
              return ifIntact(client, rest);
            });
  }

  private static Plan readHistory(
      Operation.UnchangedSince read,
      Consistency consistency,
      Client client,
      Function<Revision, Plan> rest) {
    Request request = client.options().request(read, consistency);
    return Plan.<Outcome>after(
        whenDone -> client.router().submit(request, whenDone),
        outcome ->
            outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)
                ? Plan.now(Reply.NULL_ARRAY)
                : rest.apply(new Revision(new StepAnswers(outcome).counted(0))));
  }

  /** The conditions of the transaction's write. */
  public List<Operation.Check> checks() {
    List<Operation.Check> checks = new ArrayList<>();
    revisions.forEach(
        (key, revision) -> checks.add(new Operation.Check(key, Condition.stillAt(revision))));
    return checks;
  }
}
