package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.DecodeBudget;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.jdk.Futures;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.PlainSets;
import dev.memdi.routing.guard.SizeCheck;
import dev.memdi.search.StoredIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes that write or look up a page of a backup, in the format of {@link CopyStream}. Keys are in
 * the body, so they may be empty. A TTL of zero deletes its key.
 */
final class RestoreRoutes {
  static final Route STRINGS =
      Route.write(HttpMethods.POST, "/strings", RestoreRoutes::strings, "read");
  static final Route COLLECTIONS =
      Route.write(HttpMethods.POST, "/collections", RestoreRoutes::collections);

  static final Route PRESENT = Route.read(HttpMethods.POST, "/present", RestoreRoutes::present);

  /** These keys are not restored: each shard copies a function again at its first call. */
  private static final Bytes COPIED_FUNCTIONS =
      Database.key(Database.SCRIPTS, Bytes.utf8(ScriptCommand.COPIED_FUNCTIONS)).bytes();

  /** A decoded string takes many times its bytes if it is short. */
  private static final int MAX_STRINGS = 4096;

  private RestoreRoutes() {}

  /** Answers with a byte for each entry: 1 if its key exists, and else 0. */
  private static CompletionStage<HttpResponse> present(RequestContext context) {
    Sending sending = context.sending();
    return withPage(
        context,
        MAX_STRINGS,
        (body, budget) ->
            Futures.all(
                    entries(body, budget).stream()
                        .map(entry -> sending.submit(new Operation.Contains(entry.key()))))
                .thenApply(RestoreRoutes::presence));
  }

  private static HttpResponse presence(List<Outcome.Done> reads) {
    byte[] present = new byte[reads.size()];
    for (int i = 0; i < present.length; i++) {
      present[i] = (byte) (reads.get(i).result() instanceof Result.Found ? 1 : 0);
    }
    return Responses.bytes(Bytes.wrap(present));
  }

  /** Replaces each key with a string. */
  private static CompletionStage<HttpResponse> strings(RequestContext context) {
    Sending sending = context.sending();
    context.refuseHeaders("If-Match", "If-None-Match");
    return withPage(
        context,
        MAX_STRINGS,
        (body, budget) -> {
          List<CompletableFuture<Outcome.Done>> undecoded = lasting(sending, body);
          if (!undecoded.isEmpty()) {
            return checked(context, undecoded).thenApply(_ -> Responses.empty(204));
          }
          List<Result.Entry> page = entries(body, budget);
          List<Step> steps = new ArrayList<>();
          Map<Boolean, List<Result.Entry>> byKind =
              page.stream()
                  .collect(Collectors.partitioningBy(it -> StoredIndex.isKey(it.key().bytes())));
          List<Result.Entry> indexes = byKind.getOrDefault(true, List.of());
          if (!indexes.isEmpty() && !sending.router().hasLeaders()) {
            throw new Rejection(
                ProblemType.IMPOSSIBLE, "a search index needs a keyspace with leaders");
          }
          CompletionStage<?> planned = CompletableFuture.completedFuture(null);
          for (Result.Entry entry : byKind.getOrDefault(false, List.of())) {
            // in turn, since each read returns whole values
            planned =
                planned
                    .thenCompose(_ -> replacement(sending, entry.key()))
                    .thenAccept(condition -> steps.add(step(entry, condition)));
          }
          return planned
              .thenCompose(_ -> write(context, sending, steps, Conditions.of(context)))
              .thenCompose(_ -> restoreIndexes(context, sending, indexes))
              .thenApply(_ -> Responses.empty(204));
        });
  }

  /** Writes strings without TTLs as a pipeline's sets are written: they stay bytes. */
  private static List<CompletableFuture<Outcome.Done>> lasting(Sending sending, Bytes body) {
    PlainSets sets = new PlainSets(body.array(), MAX_STRINGS);
    return !body.isEmpty() && CopyStream.findLasting(body, sets::add)
        ? sending.restore(sets)
        : List.of();
  }

  private static CompletionStage<?> checked(
      RequestContext context, List<CompletableFuture<Outcome.Done>> writes) {
    return Futures.all(writes.stream())
        .thenAccept(all -> all.forEach(done -> check(context, done)));
  }

  /** Any shard's copy of a definition restores it in all shards, however many there are now. */
  private static CompletionStage<?> restoreIndexes(
      RequestContext context, Sending sending, List<Result.Entry> indexes) {
    Bytes command = Bytes.utf8(IndexCommand.RESTORE.word());
    return Futures.all(
        indexes.stream()
            .map(index -> IndexCommand.step(List.of(command, index.value())))
            .map(step -> sending.restore(CommandSteps.operation(step)))
            .map(write -> write.thenAccept(done -> check(context, done))));
  }

  private static Step step(Result.Entry string, Condition condition) {
    if (string.ttl().filter(ttl -> ttl.toMillis() < 1).isPresent()) {
      return new Step.Make(new Operation.Delete(string.key(), condition));
    }
    Expiry expiry = string.ttl().<Expiry>map(Expiry.After::new).orElse(Expiry.NEVER);
    return new Step.Make(new Operation.Set(string.key(), string.value(), expiry, condition));
  }

  /** The condition with which a string replaces all siblings of its key. */
  private static CompletionStage<Condition> replacement(Sending sending, Key key) {
    if (blindWrites(sending) == Siblings.Blind.REPLACE) {
      return CompletableFuture.completedFuture(Condition.ALWAYS);
    }
    return contextOf(sending, key)
        .exceptionallyCompose(failure ->
            Optional.ofNullable(failure.getCause()).orElse(failure) instanceof Rejection rejection
                    && rejection.problem().type() == ProblemType.WRONG_TYPE
                ? sending // a collection has no context
                    .restore(deletion(sending, key))
                    .thenCompose(_ -> contextOf(sending, key))
                : CompletableFuture.failedFuture(failure));
  }

  private static CompletionStage<Condition> contextOf(Sending sending, Key key) {
    return sending
        .submit(new Operation.GetVersions(key))
        .thenApply(
            done -> new Condition.Seen(Responses.result(done, Result.Versions.class).context()));
  }

  private static Siblings.Blind blindWrites(Sending sending) {
    return sending
        .router()
        .leaderless()
        .map(keyspace -> keyspace.siblings().blind())
        .orElse(Siblings.Blind.REPLACE);
  }

  /** Some keyspaces refuse a deletion that has neither a context nor a condition. */
  private static Operation.Delete deletion(Sending sending, Key key) {
    return new Operation.Delete(
        key, blindWrites(sending) == Siblings.Blind.REFUSE ? Condition.PRESENT : Condition.ALWAYS);
  }

  /**
   * The first part of a key replaces it; later parts add to it. The parts of a single key may have
   * a condition.
   */
  private static CompletionStage<HttpResponse> collections(RequestContext context) {
    Sending sending = context.sending();
    Conditions conditions = Conditions.of(context);
    return withPage(
        context,
        Integer.MAX_VALUE, // a restore limits the keys of a page, but not their parts
        (body, budget) -> {
          List<Result.Entry> page = entries(body, budget);
          List<Key> keys = page.stream().map(Result.Entry::key).distinct().toList();
          if (sending.router().keyspace().isLeaderless() || keys.size() > 1) {
            context.refuseHeaders("If-Match", "If-None-Match");
          }
          List<Step> steps = new ArrayList<>();
          page.stream()
              .filter(entry -> !entry.key().bytes().startsWith(COPIED_FUNCTIONS))
              .filter(entry -> !entry.key().equals(StoredIndex.DIRECTORY))
              .forEach(entry -> addSteps(sending, entry, budget, steps));
          if (conditions.arePresent() && !steps.isEmpty()) {
            // Its refusal names the new revision, for which a read would need another permission.
            steps.add(new Step.Make(new Operation.Delete(keys.getFirst(), Conditions.NEVER)));
          }
          CompletionStage<HttpResponse> written =
              write(context, sending, steps, conditions)
                  .thenApply(revision ->
                      Responses.empty(204)
                          .addHeaders(revision.map(Conditions::tag).stream().toList()));
          return keys.contains(ScriptCommand.LIBRARIES)
              ? written.thenCompose(
                  response -> deleteCopiesOfFunctions(sending).thenApply(_ -> response))
              : written;
        });
  }

  private static void addSteps(
      Sending sending, Result.Entry entry, DecodeBudget budget, List<Step> steps) {
    CollectionPart part = CollectionPart.read(new ByteReader(entry.value(), budget));
    if (part.first()) {
      steps.add(new Step.Make(deletion(sending, entry.key())));
    }
    steps.add(new Step.Alter(entry.key(), part.type(), part.toEdit()));
    Optional<Duration> ttl = entry.ttl();
    ttl.ifPresent(_ -> steps.add(new Step.Retime(entry.key(), ttl, Step.When.ALWAYS)));
  }

  /**
   * A shard trusts its copy of a function. The copies are deleted after the libraries are written,
   * because a call in between would copy a replaced library again.
   */
  private static CompletionStage<?> deleteCopiesOfFunctions(Sending sending) {
    var copies =
        Database.hiddenInEachShard(ScriptCommand.COPIED_FUNCTIONS, sending.router().shards());
    return Futures.all(copies.stream().map(key -> sending.restore(Operation.Delete.of(key))));
  }

  /** An empty body is a page without keys. A restore of 0.6.0 begins with one. */
  private static List<Result.Entry> entries(Bytes body, DecodeBudget budget) {
    return body.isEmpty() ? List.of() : CopyStream.readPage(new ByteReader(body, budget));
  }

  private static CompletionStage<HttpResponse> withPage(
      RequestContext context,
      int maxEntries,
      BiFunction<Bytes, DecodeBudget, CompletionStage<HttpResponse>> answer) {
    return context
        .body()
        .read("the body", context.limits().message())
        .thenComposeAsync(
            (Bytes body) -> {
              try {
                if (!body.isEmpty() && CopyStream.pageSize(body) > maxEntries) {
                  throw new Rejection(
                      ProblemType.TOO_LARGE,
                      "the page has more than %d entries: send it in parts".formatted(maxEntries));
                }
                return answer.apply(body, context.body().decodeBudget());
              } catch (MalformedBytesException e) {
                throw Rejection.invalid("the body is not a page of a backup: " + e.getMessage());
              }
            },
            context.backend().executor());
  }

  /**
   * Submits one write for each shard. Returns the revision that the last step of a conditional one
   * names.
   */
  private static CompletionStage<Optional<Revision>> write(
      RequestContext context, Sending sending, List<Step> steps, Conditions conditions) {
    Map<Integer, List<Step>> shards = new TreeMap<>();
    Router pinned = sending.router().pinned(); // the steps of a key must stay together
    for (Step step : steps) {
      int shard = pinned.shardOf(step.keys().getFirst());
      shards.computeIfAbsent(shard, _ -> new ArrayList<>()).add(step);
    }
    List<Operation.Steps> writes =
        shards.values().stream().map(own -> new Operation.Steps(List.of(), own)).toList();
    // before the first write, since a refused request must have changed nothing
    for (Operation write : writes) {
      if (sending.router().keyspace().isLeaderless() && FeatureCheck.needsLeader(write)) {
        context.rejectIf(Optional.of(FeatureCheck.CANNOT_MERGE));
      }
      context.rejectIf(SizeCheck.refuse(write, context.limits()));
    }
    List<CompletableFuture<Outcome.Done>> all =
        writes.stream()
            .map(write ->
                conditions
                    .submit(condition -> sending.restore(onlyIf(condition, write)))
                    .toCompletableFuture())
            .toList();
    return checked(context, all)
        .thenApply(_ ->
            conditions.arePresent()
                    && all.size() == 1
                    && all.getFirst().join().result() instanceof Result.Many(var results)
                    && results.getLast() instanceof Result.Failed(Refusal.ConditionFailed failed)
                ? Optional.of(failed.revision()).filter(it -> !it.equals(Revision.NONE))
                : Optional.empty());
  }

  private static Operation onlyIf(Condition condition, Operation.Steps write) {
    return condition.equals(Condition.ALWAYS)
        ? write
        : new Operation.Steps(
            List.of(new Operation.Check(write.keys().getFirst(), condition)), write.steps());
  }

  private static void check(RequestContext context, Outcome.Done done) {
    if (done.result() instanceof Result.Many(List<Result> results)) {
      for (Result result : results) {
        if (result instanceof Result.Failed(Refusal refusal)
            && !(refusal instanceof Refusal.ConditionFailed)) { // there was nothing to delete
          throw new Rejection(context.node().problem(refusal));
        }
      }
    }
  }
}
