package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Freeze;
import dev.memdi.command.CommandException;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.Transaction;
import dev.memdi.edge.resp.client.WatchedKeys;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.ExecRouting;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Submission;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.routing.search.SearchClaim;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One {@code EXEC}. The steps of all commands are one atomic write. Commands without steps run in
 * order after it has succeeded. A read of all keys, such as {@code DBSIZE}, has no step in a
 * leaderless keyspace. It then runs first if it was queued before the writes. One of {@link
 * OwnRefusals} discards the whole transaction. Runs on the connection's thread.
 */
public final class TransactionRun {
  /** Without an element they reply as {@code LMOVE} does here, and not as after a timeout. */
  private static final Set<String> BLOCKING_MOVES = Set.of("blmove", "brpoplpush");

  /** These have paid for their results. */
  private static final Set<String> PAID_RESULTS = Set.of("ft.search", "ft.hybrid");

  private static final Plan UNPLANNED = Plan.now(Reply.NULL);
  private static final Plan.Later ABANDONED =
      new Plan.Later(
          whenDone -> whenDone.accept(Reply.error(CommandException.line(Freeze.PAUSED))));
  private static final int MAX_PLANNED_REPORTS = 16;
  private static final long MAX_REPORTED = 4 << 20;
  private static final long MAX_ENCODED = 4 << 20;
  private static final String TOO_MANY_REPORTS =
      "ERR not executed: earlier server commands of this transaction have replied with over 4 MiB";
  private static final String NO_MEMORY_FOR_REPORTS =
      "ERR not executed: the replies of open transactions fill their memory, so try again";

  private final List<Call> calls;
  private final WatchedKeys watched;
  private final Client client;
  private final RespBackend backend;
  private final List<Plan> plans = new ArrayList<>(); // by command; each becomes its reply
  private final BatchRecord record;
  private final boolean isAlone; // else the record is that of its batch
  private final int recordedAt;
  private final long begunAt;
  private long reported; // bytes in the replies to reports
  private boolean lacksMemory; // for further reports
  private long listed; // bytes in the replies to reads of all keys

  private TransactionRun(
      List<Call> calls, Client client, RespBackend backend, @Nullable BatchRecord ofBatch) {
    this.calls = calls;
    this.watched = client.watched();
    this.client = client;
    this.backend = backend;
    this.begunAt = backend.clock().nanos();
    this.isAlone = ofBatch == null;
    this.record = ofBatch == null ? new BatchRecord(backend, client, calls.size()) : ofBatch;
    int reports = 0;
    for (Call call : calls) {
      plans.add(
          call.command().isReport() && ++reports > MAX_PLANNED_REPORTS ? UNPLANNED : plan(call));
    }
    this.recordedAt = record.addQueued(calls);
  }

  /** Whether the client's open transaction needs only its steps, and no keys are watched. */
  public static boolean joinsBatch(Client client, RespBackend backend) {
    Transaction open = client.transaction().orElse(null);
    if (open == null || open.isAborted() || !client.watched().isUnused()) {
      return false;
    }
    for (Transaction.Queued queued : open.commands()) {
      Command command = backend.commands().find(queued.words()).orElseThrow();
      if (command.mode() != Command.Mode.BATCHED || command.isReport()) {
        return false;
      }
    }
    return client.router().hasLeaders();
  }

  /**
   * Plans {@code EXEC}, which executes the commands if no watched key has changed.
   *
   * @param ofBatch the record of the batch that it {@linkplain #joinsBatch joins}, if any
   */
  public static Plan exec(
      Transaction transaction, Client client, RespBackend backend, @Nullable BatchRecord ofBatch) {
    List<Call> calls = new ArrayList<>(transaction.size());
    int database = client.database();
    for (Transaction.Queued queued : transaction.commands()) {
      Command command = backend.commands().find(queued.words()).orElseThrow();
      calls.add(new Call(command, queued.words(), client, backend, database));
      database = databaseAfter(calls.getLast());
    }
    for (Call call : calls) {
      Optional<Refusal.Busy> lack = call.lackOfRoom();
      if (lack.isPresent()) {
        throw Errors.aborted(lack.get());
      }
      if (call.lacksReplicas()) {
        throw Errors.aborted(CommandException.noReplicas().refusal());
      }
    }
    if (transaction.isAborted()) {
      throw new CommandException("EXECABORT Transaction discarded because of previous errors.");
    }
    if (backend.redirection().isOn()) {
      List<Bytes> keys = calls.stream().flatMap(call -> call.keys().stream()).toList();
      backend.redirection().check(keys, client, false);
    }
    TransactionRun run = new TransactionRun(calls, client, backend, ofBatch);
    return run.isAlone ? run.readFirst(0) : new Plan.Atomic(run.steps(), run::replyInBatch);
  }

  private Reply replyInBatch(Outcome outcome) {
    if (!(outcome instanceof Outcome.Done)) {
      record.discardQueued(recordedAt, calls.size());
    }
    return ((Plan.Now) written(outcome)).reply().get();
  }

  /** {@code SELECT} runs only after the write, but the keys behind it are in its database. */
  private static int databaseAfter(Call call) {
    try {
      return call.command().name().equals("select")
          ? call.in().database(1, "SELECT")
          : call.database();
    } catch (CommandException refused) {
      return call.database();
    }
  }

  private static Plan plan(Call call) {
    boolean isPermitted = false; // a denial has a line of its own in the audit log
    try {
      call.checkPermissions(); // the user may have changed since
      isPermitted = true;
      Plan plan = CommandDispatcher.followed(call, CommandDispatcher.planIfAllowed(call));
      return CommandDispatcher.tracked(
          AuditedCommand.followIfRun(call, plan), Optional.of(call.command()), call.client());
    } catch (CommandException e) {
      if (isPermitted) {
        AuditedCommand.refused(call);
      }
      if (OwnRefusals.contains(e.refusal())) {
        throw Errors.aborted(e.refusal());
      }
      return Plan.now(Reply.error(e.line()));
    }
  }

  /** Planning builds a report, so all but the first few wait until the earlier are measured. */
  private Plan planReport(Call call) {
    if (lacksMemory) {
      return Plan.now(Reply.error(NO_MEMORY_FOR_REPORTS));
    }
    try {
      return reported > MAX_REPORTED ? Plan.now(Reply.error(TOO_MANY_REPORTS)) : plan(call);
    } catch (CommandException e) { // too late to discard the transaction
      return Plan.now(Reply.error(e.line().replace(Errors.ABORTED, "")));
    }
  }

  private void countReport(long bytes) {
    reported += bytes;
    lacksMemory |= !client.searches(backend.memory().account()).add(bytes);
  }

  private Plan readFirst(int from) {
    for (int i = from; i < calls.size() && !calls.get(i).command().writes(); i++) {
      if (calls.get(i).command().readsAllKeys() && plans.get(i) instanceof Plan.Later later) {
        int read = i;
        return await(read, later, () -> afterRead(read));
      }
    }
    return watched.ifIntact(client, this::write);
  }

  private Plan afterRead(int read) {
    discardIfOwnFailure(((Plan.Now) plans.get(read)).reply().get(), calls.get(read));
    return readFirst(read + 1);
  }

  /** The arguments were checked, so in Redis only the data of a named key could fail the read. */
  private void discardIfOwnFailure(Reply reply, Call read) {
    if (reply instanceof Reply.Failure(String line)
        && ((read.keys().isEmpty() && !read.command().readsIndex())
            || ReplyValue.Failure.codeOf(line).equals("CLUSTERDOWN"))
        && !calls.stream().allMatch(call -> call.command().readsAllKeys())) {
      throw discarded(Refusal.Invalid.ofCommand(line));
    }
  }

  /** Transactions that hold many keys take turns. Late ones list no more for a client that left. */
  private Plan await(int command, Plan.Later later, Supplier<Plan> rest) {
    if (listed <= ClientMemory.SMALL || !isUnpaidList(calls.get(command))) {
      return run(command, later, rest);
    }
    SearchClaim claim = client.searches(backend.memory().account());
    return Plan.<Boolean>after(
        granted -> {
          var _ =
              claim.await(ClientMemory.SMALL, client.thread()).thenRun(() -> granted.accept(true));
        },
        _ -> run(command, isAbandoned() ? ABANDONED : later, rest));
  }

  private boolean isAbandoned() {
    return backend.clock().nanos() - begunAt >= client.options().timeout().toNanos()
        && client.closeIfGone();
  }

  private Plan run(int command, Plan.Later later, Supplier<Plan> rest) {
    return Plan.after(
        later.work(),
        reply -> {
          plans.set(command, Plan.now(bounded(reply, calls.get(command))));
          return rest.get();
        });
  }

  private static boolean isUnpaidList(Call call) {
    return call.command().readsAllKeys() && !PAID_RESULTS.contains(call.command().name());
  }

  /** Each reply fits the connection's limit, but many of {@code KEYS} would exhaust the heap. */
  private Reply bounded(Reply reply, Call call) {
    if (!call.command().readsAllKeys()) {
      return reply;
    }
    ReplyWriter encoded = encode(reply);
    long bytes = listed + encoded.length();
    long limit = backend.live().limits().message();
    if (bytes > limit) {
      return Reply.error(CommandException.line(new Refusal.TooLarge("the answer", bytes, limit)));
    }
    listed = bytes;
    if (!isUnpaidList(call) || reply instanceof Reply.Failure) {
      return reply;
    }
    var _ = client.searches(backend.memory().account()).add(encoded.length());
    return encoded.length() > MAX_ENCODED ? reply : encoded.toReply();
  }

  private ReplyWriter encode(Reply reply) {
    ReplyWriter out = new ReplyWriter(client.version());
    reply.write(out);
    return out;
  }

  private List<Step> steps() {
    List<Step> steps = new ArrayList<>(plans.size());
    for (Plan plan : plans) {
      if (plan instanceof Plan.Keyed keyed) {
        steps.addAll(keyed.steps());
      }
    }
    return steps;
  }

  private Plan write() {
    List<Step> steps = steps();
    List<Operation.Check> checks = watched.checks();
    if (checks.isEmpty() && steps.isEmpty()) {
      return finish(new ArrayList<>());
    }
    if (listed > ClientMemory.SMALL) { // the write may wait for a pause
      client.searches(backend.memory().account()).endTurn();
    }
    Operation.Steps all =
        checks.isEmpty() ? CommandBatch.transaction(steps) : new Operation.Steps(checks, steps);
    boolean coordinated =
        client.router().hasLeaders() && ExecRouting.isNeededFor(all, client.router());
    Operation operation = coordinated ? client.options().exec(all) : all;
    Request request = client.options().request(operation, Consistency.LINEARIZABLE);
    Consumer<Consumer<Outcome>> submit =
        whenDone -> {
          Submission write = new Submission(request, whenDone).with(Pacing.WAIT);
          client.router().submit(write.abandonedIf(client.options().givesUp()));
        };
    return Plan.after(submit, this::written);
  }

  private Plan written(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done done -> {
        answerSteps(done);
        yield finish(new ArrayList<>());
      }
      case Outcome.Refused(Refusal.ConditionFailed _) -> Plan.now(Reply.NULL_ARRAY);
      case Outcome.Refused(Refusal.Busy busy) when busy.isLackOfRoom() ->
          throw Errors.aborted(busy);
      case Outcome.Refused(Refusal refusal) -> throw discarded(refusal);
      case Outcome.Unknown unknown -> throw new CommandException(unknown);
    };
  }

  /** Keeps a code on which clients act, such as {@code CLUSTERDOWN}. */
  private static CommandException discarded(Refusal refusal) {
    CommandException error = new CommandException(refusal);
    return error.hasCode("ERR") ? Errors.aborted(refusal) : error;
  }

  private void answerSteps(Outcome.Done done) {
    List<Result> results = ((Result.Many) done.result()).results();
    Outcome[] outcomes = new Outcome[results.size()];
    Arrays.setAll(outcomes, i -> Outcome.of(results.get(i), done.assurance()));
    int next = 0;
    for (int i = 0; i < plans.size(); i++) {
      if (plans.get(i) instanceof Plan.Keyed keyed) {
        int end = next + keyed.steps().size();
        boolean missedMove =
            BLOCKING_MOVES.contains(calls.get(i).command().name())
                && outcomes[next] instanceof Outcome.Done(Result.Replied(ReplyValue.Blocked _), _);
        Reply reply =
            missedMove ? Reply.NULL : record.replyTo(keyed, new StepAnswers(outcomes, next, end));
        plans.set(i, Plan.now(reply));
        next = end;
      }
    }
  }

  /** Runs the commands that have no reply in {@code replies} yet. */
  private Plan finish(List<Reply> replies) {
    for (int i = replies.size(); i < plans.size(); i++) {
      if (plans.get(i).equals(UNPLANNED)) {
        plans.set(i, planReport(calls.get(i)));
      }
      switch (plans.get(i)) {
        case Plan.Now(var reply) -> {
          replies.add(Errors.replyOrError(reply));
          if (calls.get(i).command().isReport()) {
            countReport(encode(replies.getLast()).length());
          }
        }
        case Plan.Later later -> {
          return await(i, later, () -> finish(replies));
        }
        default -> // AUTH, if users were added since it was queued
            replies.add(Reply.error("ERR Command not allowed inside a transaction"));
      }
    }
    record.repliedToQueued(recordedAt, replies);
    if (isAlone) {
      record.monitor(at -> calls.get(at).database());
      record.finish();
    }
    return Plan.now(Reply.array(replies));
  }
}
