package dev.memdi.edge.resp;

import static dev.memdi.edge.resp.ChannelThread.onThread;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.BatchRoles.Role;
import dev.memdi.edge.resp.PipelineReplies.BatchReply;
import dev.memdi.edge.resp.PipelineReplies.Effect;
import dev.memdi.edge.resp.PipelineReplies.UnblockedReply;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.PublishPause;
import dev.memdi.edge.resp.client.Tracker;
import dev.memdi.edge.resp.command.server.PubSubCommands;
import dev.memdi.edge.resp.command.server.TransactionCommands;
import dev.memdi.edge.resp.dispatch.BatchRecord;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandDispatcher;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.pubsub.Channels.Origin;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.ExecRouting;
import dev.memdi.routing.Router;
import dev.memdi.routing.command.BatchExecution;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.routing.command.PipelineOrder;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.routing.guard.PlainSets;
import dev.memdi.routing.guard.SetRuns;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fills batches with a client's requests, in order, and starts them. {@link PipelineReplies} writes
 * their replies. Runs on the channel's thread.
 *
 * <pre>
 *   GET a, GET b, PING,   │  SET c, GET d, PING,    │  DBSIZE
 *   answered at once      │  a {@link CommandBatch}: answered │  goes alone
 *                         │  when all of it is done │
 * </pre>
 */
final class CommandPipeline {
  /** No command may overtake these, even in a pipeline that has no order otherwise. */
  private static final Set<String> IN_PLACE = Set.of("multi", "select", "wait", "waitaof");

  /** A batch takes no more requests when its immediate replies have this many bytes. */
  private static final int LARGE = 256 << 10;

  private final RespBackend backend;
  private final Client client;
  private final RequestQueue inbox;
  private final ChannelHandlerContext context;
  private final Runnable whenDone;
  private final SetRuns runs;
  private final PopReplies pops;
  private final PipelineReplies replies;
  private final ArrivalOrder arrivals;
  private final Command set;
  private final long maxBatchBytes;
  private final PipelineOrder order = new PipelineOrder();
  private Reply counted = Reply.NULL; // the reply to the WAITs of the batch
  private int glancedShard; // of the last direct read

  /**
   * {@code whenDone} runs after each batch, unless the connection has ended. {@code atPause} runs
   * when a batch pauses between two rounds.
   */
  CommandPipeline(
      RespBackend backend,
      Client client,
      RequestQueue inbox,
      SetRuns runs,
      ChannelHandlerContext context,
      Runnable atPause,
      Runnable whenDone) {
    this.backend = backend;
    this.client = client;
    this.inbox = inbox;
    this.runs = runs;
    this.arrivals = new ArrivalOrder(backend, client, context);
    inbox.listen(arrivals);
    this.pops = new PopReplies(client, backend.live(), context);
    this.set = StandardCommands.table().named("set").orElseThrow();
    this.context = context;
    this.whenDone = whenDone;
    this.replies =
        new PipelineReplies(backend, client, inbox, arrivals, pops, context, atPause, whenDone);
    this.maxBatchBytes = backend.settings().node().resp().inFlightBytes();
  }

  PipelineReplies replies() {
    return replies;
  }

  /** Call it before more input is added to the queue. */
  void inputArrives() {
    pops.checkSocket();
    arrivals.endGroup();
  }

  boolean startsAfterOtherInput() {
    return arrivals.hasUncheckedRead();
  }

  /** Starts the next batch if it has only plain {@code SET}s, and these can stay bytes. */
  boolean startPlainSets() {
    PlainSets sets = inbox.plainSets(replies.batchLimit());
    if (sets == null || !CommandDispatcher.runsUnchanged(set, client, backend)) {
      return false;
    }
    GuardedRouter router = client.router().pinned();
    if (!sets.areOfOneShard(router.shards()) && isOrdered()) {
      return false;
    }
    CommandBatch.Options options = client.options();
    if (!runs.submit(
        router,
        client.database(),
        sets,
        options.ack(),
        options.timeout(),
        options.givesUp(),
        replies::finishPlainSets)) {
      return false;
    }
    replies.beginPlainSets(sets.count()).addAll(set, sets);
    client.stats().recordCommand(set.name(), backend.clock().epochMillis());
    inbox.remove(sets);
    return true;
  }

  /**
   * Without coordinators, and with clients that expect a cluster, the order is not worth its cost.
   */
  private boolean isOrdered() {
    Optional<Boolean> chosen = backend.settings().node().resp().orderedWrites();
    return chosen.isPresent()
        ? chosen.get()
        : client.router().hasLeaders() && !backend.redirection().isOn();
  }

  private CommandBatch newBatch(boolean ordered) {
    return ordered
        ? order.batch(client.router(), client.options())
        : new CommandBatch(client.router(), client.options());
  }

  /** Whether {@code CLIENT PAUSE} or congestion holds the next request. The queue must have one. */
  boolean nextIsPaused() {
    return nextAwaitsClientPause() || nextAddsToCongestion();
  }

  boolean nextAwaitsClientPause() {
    PublishPause pause = backend.clients().publishPause();
    return pause.isOn() && isNext(next -> pause.holds(next.name(), client));
  }

  /** To pause a publisher only afterwards would admit one batch of each, however many there are. */
  private boolean nextAddsToCongestion() {
    long queued = client.transaction().isPresent() ? client.transaction().get().weight() : 0;
    boolean holdsAll =
        backend.subscriptions().isCongested(Origin.THIS_NODE, 1)
            || backend.clients().peers().isFlooded();
    return (holdsAll || queued + inbox.parsed() > ClientMemory.SMALL)
        && isNext(next -> PublishPause.publishes(next.name(), client))
        && (holdsAll || client.node().isCongested());
  }

  /** Tests the next command. The queue must have a request. */
  boolean isNext(Predicate<Command> test) {
    Optional<Command> next = backend.commands().find(inbox.first().words());
    return next.isPresent() && test.test(next.get());
  }

  /**
   * Starts the next batch, unless it must wait for writes or invalidations. The queue must have a
   * request.
   */
  void startBatch() {
    if (arrivals.isWaiting()) {
      return;
    }
    Tracker tracker = client.tracker();
    if (!arrivals.admits(inbox.removed() + 1)) {
      replies.flushSoon();
      arrivals.await(this::afterWait);
    } else if (tracker == null || tracker.admitsBatch(() -> onThread(context, this::afterWait))) {
      runBatch();
    }
  }

  private void afterWait() {
    if (!replies.isBusy() && !replies.isOver()) {
      whenDone.run();
    }
  }

  /** Only an ordered batch can have commands on both sides of one that is {@link #IN_PLACE}. */
  private boolean nextNeedsOrder() {
    return client.router().hasLeaders()
        && (client.transaction().isPresent() || isNext(next -> IN_PLACE.contains(next.name())));
  }

  private void runBatch() {
    BatchRecord record = replies.beginBatch();
    CommandBatch batch = newBatch(isOrdered() || nextNeedsOrder());
    Router.@Nullable Glance[] glances = new Router.Glance[batch.router().shards()];
    ReplyWriter out = replies.newWriter();
    List<Supplier<Reply>> waiting = new ArrayList<>(); // all replies from the first pending one on
    BatchRoles roles = new BatchRoles(client, batch, backend, inbox);
    Plan.Later wait = null;
    long now = backend.clock().epochMillis();
    long weight = client.transaction().isPresent() ? client.transaction().get().weight() : 0;
    int taken = 0;
    boolean more = true;
    while (more && !inbox.isEmpty() && taken < replies.batchLimit() && out.length() < LARGE) {
      WireRequest request = inbox.first();
      Optional<Command> found = backend.commands().find(request.words());
      Role role = found.isEmpty() ? Role.PLAIN : roles.of(found.get(), request, waiting.isEmpty());
      weight += request.weight();
      if (taken > 0 && (role.beginsBatch() || weight > maxBatchBytes || nextIsPaused())) {
        break;
      }
      if (role == Role.TRANSACTION && replies.areOnlyQueued(taken) && out.length() > 0) {
        out.moveTo(context); // without a flush: they go out with the reply of EXEC
      }
      inbox.removeFirst();
      taken++;
      client
          .stats()
          .recordCommand(found.isEmpty() ? ClientStats.NO_COMMAND : found.get().name(), now);
      Plan plan = plan(found, request, role);
      record.add(found.orElse(null), request);
      switch (plan) {
        case Plan.Now(var reply) ->
            add(role == Role.MESSAGE ? afterWrites(reply, batch) : reply, out, waiting);
        case Plan.Keyed keyed when role == Role.BLOCKING -> {
          block(keyed, out);
          return;
        }
        case Plan.Keyed keyed ->
            readOrAdd(keyed, found.orElseThrow(), batch, glances, out, waiting);
        case Plan.Atomic(var steps, var reply) when steps.isEmpty() ->
            add(afterWrites(reply, batch), out, waiting);
        case Plan.Atomic(var steps, var reply) -> {
          int number = batch.addTransaction(steps);
          waiting.add(new Effect(number, () -> reply.apply(batch.outcomeOfTransaction(number))));
        }
        case Plan.Later count when role == Role.WAIT -> {
          wait = wait == null ? count : wait;
          waiting.add(afterWrites(() -> counted, batch));
        }
        case Plan.Later _, Plan.Awaited _ -> {
          if (!role.beginsBatch()) {
            throw new IllegalStateException("an asynchronous command must run alone: " + found);
          }
          replies.await(1, out);
          runAlone(plan, out);
          return;
        }
      }
      more =
          !role.endsBatch() && !arrivals.followsWrites(inbox.removed() + 1) && !client.isClosing();
    }
    submit(batch, out, waiting, taken, wait);
  }

  private Plan plan(Optional<Command> found, WireRequest request, Role role) {
    if (client.isSubscribed() && found.isPresent() && BatchRoles.runsScript(found.get(), client)) {
      replies.deferMessages();
    }
    Optional<Command> command =
        switch (role) {
          case TRANSACTION ->
              doing(found, call -> TransactionCommands.exec(call, replies.record()));
          case RELAYED_MESSAGE -> doing(found, PubSubCommands::relay);
          default -> found;
        };
    Plan plan = CommandDispatcher.plan(command, request, client, backend);
    if (role == Role.STATE && plan instanceof Plan.Now(var change)) {
      return Plan.now(Errors.replyOrError(change));
    }
    return pops.begin(plan, role == Role.BLOCKING);
  }

  private static Optional<Command> doing(Optional<Command> found, Command.Action action) {
    return found.map(row -> row.with(row.needs(), action));
  }

  /** Makes the reply at once, unless earlier ones wait. */
  private void add(Supplier<Reply> reply, ReplyWriter out, List<Supplier<Reply>> waiting) {
    if (waiting.isEmpty()) {
      replies.writeReply(reply, out);
    } else {
      waiting.add(reply);
    }
  }

  /** For a command without steps that must not overtake the writes before it. */
  private static Effect afterWrites(Function<Outcome, Reply> reply, CommandBatch batch) {
    int last = batch.commands() - 1;
    return new Effect(last, () -> reply.apply(batch.outcomeBehind(last)));
  }

  private static Effect afterWrites(Supplier<Reply> reply, CommandBatch batch) {
    return afterWrites(
        it -> it instanceof Outcome.Done ? reply.get() : Reply.of(new StepAnswers(it).ok()), batch);
  }

  boolean nextEndsTransaction() {
    return client.transaction().isPresent()
        && inbox.hasRequest()
        && isNext(next -> next.name().equals("exec"));
  }

  /** The {@code WAIT}s of a batch are equal, and share one count, which follows their writes. */
  private void submit(
      CommandBatch batch,
      ReplyWriter out,
      List<Supplier<Reply>> waiting,
      int count,
      Plan.@Nullable Later wait) {
    if (waiting.isEmpty()) {
      replies.finishBatch(out, waiting, count);
      return;
    }
    replies.await(waiting.size(), out);
    BatchExecution execution = batch.inParts();
    Runnable answer = () -> onThread(context, () -> replies.answer(execution, out, waiting, count));
    execution.start(wait == null ? answer : () -> onThread(context, () -> count(wait, answer)));
  }

  private void count(Plan.Later wait, Runnable then) {
    replies.record().waits();
    wait.work()
        .accept(reply -> {
          counted = reply;
          then.run();
        });
  }

  static boolean mayBlock(Command command, WireRequest request) {
    return command.has(Command.Flag.BLOCKING) && BlockingCall.mayBlock(request.words());
  }

  /** Runs a blocking command alone. Later commands wait for its reply. */
  private void block(Plan.Keyed keyed, ReplyWriter out) {
    CommandBatch.Options options = client.options();
    BlockingCall call =
        new BlockingCall(
            (Step.Call) keyed.steps().getFirst(),
            options.ack(),
            options.consistency(),
            options.timeout(),
            outcome -> onThread(context, () -> unblock(keyed, outcome, out)));
    // only a connection that is read notices that its client has gone
    BatchRecord own = replies.record();
    call.whenWaiting(() -> {
      own.waits();
      onThread(context, () -> whenBlocked(call));
    });
    own.monitor(_ -> client.database());
    replies.await(1, out);
    client.stats().setBlocking(Optional.of(call));
    backend.clients().blockedKeys().add(call, 1);
    client.stats().setPaused(backend.clients().publishPause().isOn());
    client.router().block(call);
    endWaitIfClientLeft();
  }

  /** As in Redis, a blocking command of a client that has left still runs if it need not wait. */
  void endWaitIfClientLeft() {
    BlockingCall call = client.stats().blocking().orElse(null);
    if (call != null && client.stats().connection().isInputClosed()) {
      if (call.isWaiting() || backend.clients().publishPause().isOn()) {
        call.cancel();
      } else { // the first attempt has no timeout
        long patience = client.options().timeout().toMillis();
        var _ = context.executor().schedule(call::cancel, patience, TimeUnit.MILLISECONDS);
      }
    }
  }

  /** A client may wait for ever, so its request counts as the state of its connection. */
  private void whenBlocked(BlockingCall call) {
    if (client.stats().waiting().filter(call::equals).isPresent()) {
      inbox.executed(0);
      endWaitIfClientLeft();
    }
    context.channel().config().setAutoRead(true);
  }

  private void unblock(Plan.Keyed keyed, Outcome outcome, ReplyWriter out) {
    client.stats().blocking().ifPresent(call -> backend.clients().blockedKeys().add(call, -1));
    client.stats().setBlocking(Optional.empty());
    if (outcome.isRefusedAs(RefusalKind.WAIT_CANCELLED)) {
      inbox.close(); // a command without a reply was not executed
      replies.finishBatch(out, List.of(), 1);
    } else {
      replies.finishBatch(out, List.of(new UnblockedReply(keyed, outcome)), 1);
    }
  }

  /** Answers a read from this node's own state if it can. Otherwise adds the steps to the batch. */
  private void readOrAdd(
      Plan.Keyed keyed,
      Command command,
      CommandBatch batch,
      Router.@Nullable Glance[] glances,
      ReplyWriter out,
      List<Supplier<Reply>> waiting) {
    boolean coordinated =
        batch.extendsLastRead(keyed.steps())
            || ((!command.keys().isOneKey() || keyed.steps().getFirst() instanceof Step.Script)
                && needsCoordinator(keyed.steps(), batch.router()));
    StepAnswers direct =
        waiting.isEmpty() && !coordinated ? glance(keyed.steps(), batch, glances) : null;
    if (direct != null) {
      replies.writeReply(replies.record().replyTo(keyed, direct), out);
      return;
    }
    Optional<Refusal> refusal = client.router().checks().refuse(keyed.steps());
    if (refusal.isPresent()) { // checked here, or the router would refuse the whole batch
      waiting.add(() -> Reply.error(CommandException.line(refusal.get())));
    } else {
      int number = coordinated ? batch.addForCoordinator(keyed.steps()) : batch.add(keyed.steps());
      waiting.add(new BatchReply(replies.record(), keyed, batch, number));
    }
  }

  /** A client that accepts stale reads gets {@code MGET} and {@code EXISTS} shard by shard. */
  private boolean needsCoordinator(List<Step> steps, Router router) {
    return ExecRouting.isNeededFor(steps, router)
        && router.hasLeaders()
        && (client.readsAtLeaders() || !CommandBatch.arePlainReads(steps));
  }

  private void runAlone(Plan plan, ReplyWriter out) {
    switch (plan) {
      case Plan.Now(var reply) -> replies.finishBatch(out, List.of(reply), 1);
      case Plan.Later(var work) -> runAlone(Plan.after(work, Plan::now), out);
      case Plan.Awaited awaited -> {
        var _ = awaited.start().thenAccept(rest -> onThread(context, () -> resume(rest, out)));
      }
      case Plan.Keyed _, Plan.Atomic _ ->
          throw new IllegalStateException("steps must begin their command");
    }
  }

  private void resume(Supplier<Plan> rest, ReplyWriter out) {
    try {
      if (replies.isBusy()) {
        runAlone(rest.get(), out);
      }
    } catch (RuntimeException e) {
      replies.finishBatch(out, List.of(() -> Errors.reply(e)), 1);
    }
  }

  /**
   * Answers a read of one shard from this node's own state; null if it may not. Adjacent reads of a
   * shard share one check of its lease, since their requests had arrived before it. In an ordered
   * batch, a read must not use a view that is older than that of the read before it.
   */
  private @Nullable StepAnswers glance(
      List<Step> steps, CommandBatch batch, Router.@Nullable Glance[] glances) {
    if (!batch.areOneRead(steps)) {
      return null;
    }
    int shard =
        glances.length == 1 ? 0 : batch.router().shardOf(CommandBatch.firstKey(steps.getFirst()));
    Router.Glance glance = shard == glancedShard || !batch.isOrdered() ? glances[shard] : null;
    glancedShard = shard;
    if (glance == null && !backend.memory().isTight()) {
      glance = batch.router().glance(shard, batch.options().consistencyOf(shard));
    }
    glances[shard] = glance;
    return glance == null ? null : batch.readDirectly(steps, glance);
  }
}
