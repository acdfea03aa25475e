package dev.memdi.edge.resp.command.data;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Verb;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Database;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.api.feature.Feature;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.command.CommandException;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.key.KeyCommands;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.scan.Cursors;
import dev.memdi.command.scan.KeyPages;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.memory.Reservation;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.OutcomeCollector;
import dev.memdi.routing.OutcomeCollector.Part;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Submission;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The pages for one command of a connection. Each is a request of its own, outside a batch. */
final class ConnectionPages implements KeyPages {
  private final Call call;
  private Consistency consistency;
  private Consumer<AuditLog.Outcome> audit = _ -> {};
  private Consumer<Reply> whenDone = _ -> {};
  private Consumer<ReplyValue> whenRead = this::send;
  private @Nullable Reservation space; // for a list of keys

  ConnectionPages(Call call) {
    this.call = call;
    this.consistency = call.client().options().consistency();
  }

  /** The plan for work that ends with {@link #reply}. */
  Plan later(Runnable work) {
    return new Plan.Later(replies -> {
      whenDone = replies;
      work.run();
    });
  }

  /** Runs work that ends with {@link #reply}, and passes the reply on instead of sending it. */
  void collect(Runnable work, Consumer<ReplyValue> next) {
    whenRead = next;
    work.run();
  }

  @Override
  public Cursors cursors() {
    return call.backend().shared().cursors();
  }

  @Override
  public void awaitCursor() {
    call.backend().clients().awaitPeers(call.client());
  }

  @Override
  public int largestPage() {
    return call.backend().settings().limits().scan();
  }

  @Override
  public long replyBytes() {
    return call.backend().live().limits().message();
  }

  @Override
  public long reservedBytes() {
    return space == null ? ClientMemory.SMALL : space.bytes();
  }

  @Override
  public void reserve(long bytes, Runnable next) {
    releaseSpace();
    Consumer<Reservation> use =
        granted -> {
          space = granted;
          next.run();
        };
    Executor thread = call.client().thread();
    var _ = call.backend().memory().reserve(bytes, it -> thread.execute(() -> use.accept(it)));
  }

  void releaseSpace() {
    if (space != null) {
      call.backend().memory().release(space);
      space = null;
    }
  }

  @Override
  public void names(
      int database, Bytes prefix, Optional<Key> after, int limit, Consumer<Result.Page> next) {
    Bytes stored = Database.prefix(database).concat(prefix);
    if (call.router().checks().hidesAll(stored)) {
      next.accept(new Result.Page(List.of(), false));
      return;
    }

    read(new Operation.Names(stored, after, limit), result -> next.accept((Result.Page) result));
  }

  /** A shard may answer at once, so without the worker all slices would nest on the loop. */
  @Override
  public void elements(Step page, Consumer<Result.Elements> next) {
    Executor worker = call.backend().worker();
    read(
        ((Step.Inspect) page).read(),
        it -> worker.execute(() -> next.accept((Result.Elements) it)));
  }

  @Override
  public void count(int database, LongConsumer next) {
    if (call.router().checks().hidesAll(Database.prefix(database))) {
      next.accept(0);
      return;
    }
    read(
        new Operation.Count(Database.prefix(database)),
        result -> next.accept(((Result.Counted) result).keys()));
  }

  @Override
  public boolean canDraw() {
    return Feature.KEY_ORDER.isIn(call.router().level());
  }

  /** A draw ignores locks, expiry, patterns and a resharding, so a listing confirms its key. */
  @Override
  public void draw(int database, long seed, Consumer<DrawnKey> next) {
    read(
        new KeyDraw(Database.prefix(database), seed).toOperation(),
        result -> {
          DrawnKey drawn = KeyDraw.drawn(result);
          if (drawn.key().isEmpty()) {
            next.accept(drawn);
            return;
          }
          Consumer<Result.Page> confirm =
              page ->
                  next.accept(
                      drawn.filter(
                          key -> page.entries().stream().anyMatch(it -> it.key().equals(key))));
          names(database, Database.name(drawn.key().get()), Optional.empty(), 1, confirm);
        });
  }

  @Override
  public String typeOf(Result.Entry entry) {
    return KeyCommands.typeOf(entry.value());
  }

  @Override
  public boolean hasDatabases() {
    return call.hasLeaders();
  }

  @Override
  public List<Bytes> beginFlush() {
    List<Bytes> prefixes = call.router().checks().changeable().inOrder();
    audit = call.router().checks().auditOfFlush(call.command().name(), call.database());
    if (prefixes.isEmpty()) {
      audit.accept(AuditLog.Outcome.DENIED);
      throw new CommandException(call.node().user().denied(Verb.READ, ""));
    }
    consistency =
        call.router().keyspace().isLeaderless() ? Consistency.LOCAL : Consistency.LINEARIZABLE;
    return prefixes;
  }

  /** The coordinator finds the prefixes by the permissions that the router puts into it. */
  Step flushStep() {
    return new Step.Script(
        List.of(call.argument(0)), List.of(), call.database(), call.epochMillis(), 0);
  }

  @Override
  public void flush(List<Bytes> prefixes, Walk walk) {
    if (!call.hasLeaders()) {
      walk.run(this::delete, this::endFlush);
      return;
    }
    audit = _ -> {}; // the router records the step
    submit(
        CommandSteps.operation(flushStep()),
        outcome -> ifDone(new StepAnswers(DataCommands.outcome(outcome)), this::endWhenUnlocked));
  }

  /** The shards remove their keys after the commit. As in Redis, the reply waits for that. */
  private void endWhenUnlocked() {
    submit(new Operation.Names(Bytes.EMPTY, Optional.empty(), 1), _ -> endFlush());
  }

  private void delete(List<Key> keys, Runnable next) {
    if (keys.isEmpty()) {
      next.run();
      return;
    }
    CommandBatch batch = new CommandBatch(call.router(), call.client().options());
    int all =
        batch.add(keys.stream().<Step>map(key -> new Step.Make(Operation.Delete.of(key))).toList());
    batch.submit(() -> ifDone(batch.answers(all), next));
  }

  private void endFlush() {
    call.backend().tracking().flushed(call.client());
    reply(ReplyValue.OK);
  }

  @Override
  public void reply(ReplyValue reply) {
    whenRead.accept(reply);
  }

  void send(ReplyValue reply) {
    audit.accept(
        reply instanceof ReplyValue.Failure ? AuditLog.Outcome.UNKNOWN : AuditLog.Outcome.DONE);
    whenDone.accept(Reply.of(reply));
    releaseSpace();
  }

  /** Passes the result of a read to {@code next}, or replies with the error. */
  void read(Operation read, Consumer<Result> next) {
    submit(
        read,
        outcome -> {
          StepAnswers answer = new StepAnswers(outcome);
          ifDone(answer, () -> next.accept(answer.result(0)));
        });
  }

  private void submit(Operation operation, Consumer<Outcome> next) {
    if (operation.keys().isEmpty()
        && !call.command().has(Command.Flag.WRITE)
        && call.backend().redirection().dividesKeysFor(call.client())) {
      readOwnShards(operation, next);
    } else {
      route(call.router(), submission(operation, next));
    }
  }

  private static void route(GuardedRouter router, Submission submission) {
    if (KeyDraw.isIn(submission.operation())) {
      router.readCandidates(submission);
    } else {
      router.submit(submission);
    }
  }

  Submission submission(Operation operation, Consumer<Outcome> next) {
    CommandBatch.Options options = call.client().options();
    return new Submission(options.request(operation, consistency), next)
        .with(space == null ? Pacing.ORDERED : Pacing.EXEMPT)
        .abandonedIf(options.givesUp());
  }

  private void readOwnShards(Operation read, Consumer<Outcome> next) {
    GuardedRouter router = call.router().pinned();
    List<Integer> shards;
    try {
      shards = call.backend().redirection().shardsToList(router.keyspace(), call.client());
    } catch (CommandException e) {
      next.accept(new Outcome.Refused(e.refusal()));
      return;
    }
    if (shards.isEmpty()) {
      boolean counts = read instanceof Operation.Count;
      Result none = counts ? new Result.Counted(0) : new Result.Page(List.of(), false);
      next.accept(new Outcome.Done(none, new Assurance.Linearizable()));
      return;
    }
    Consumer<Outcome> joined =
        outcome -> {
          if (Retirement.successorIn(outcome).isPresent()) {
            readOwnShards(read, next);
          } else {
            next.accept(outcome);
          }
        };
    List<Part> parts = shards.stream().map(shard -> new Part(shard, read, List.of())).toList();
    new OutcomeCollector(read, parts, replyBytes(), joined)
        .start((part, whenDone) -> route(router, submission(read, whenDone).inShard(part.shard())));
  }

  private void ifDone(StepAnswers answers, Runnable next) {
    try {
      answers.checkAllDone();
    } catch (CommandException e) {
      reply(new ReplyValue.Failure(e.line()));
      return;
    }
    next.run();
  }
}
