package dev.memdi.edge.resp;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.CommandException;
import dev.memdi.command.Popped;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.PublishPause;
import dev.memdi.edge.resp.client.Tracker;
import dev.memdi.edge.resp.dispatch.BatchRecord;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandDispatcher;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.routing.BlockingCall;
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
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes a client's requests in order and in batches, and writes the replies of a batch together.
 * Runs on the channel's thread.
 *
 * <pre>
 *   GET a, GET b, PING,   │  SET c, GET d, PING,    │  SELECT 1
 *   answered at once      │  a {@link CommandBatch}: answered │  goes alone
 *                         │  when all of it is done │
 * </pre>
 */
final class CommandPipeline {
  private static final Logger LOG = LoggerFactory.getLogger(CommandPipeline.class);

  /** A batch takes no more requests when its immediate replies have this many bytes. */
  private static final int LARGE = 256 << 10;

  /** Beyond these, messages no longer wait for the reply of a script. */
  private static final int MAX_DEFERRED_BYTES = 4 << 20;

  private static final int MAX_DEFERRED_MILLIS = 1000;

  private final RespBackend backend;
  private final Client client;
  private final RequestQueue inbox;
  private final ChannelHandlerContext context;
  private final Runnable atPause;
  private final Runnable whenDone;
  private final SetRuns runs;
  private final PopReplies pops;
  private final ArrivalOrder arrivals;
  private final Command set;
  private final long maxBatchBytes;
  private final BatchSize batchSize = new BatchSize();
  private final PipelineOrder order = new PipelineOrder();
  private int glancedShard; // of the last direct read
  private boolean busy; // a batch is being executed
  private int unanswered; // commands of that batch
  private boolean flushing; // a flush is scheduled
  private long batches; // completed ones
  private int usualCommands; // in the last batch
  private BatchRecord record; // of the latest batch
  private @Nullable Runnable paused; // continues the batch when the client has read its replies
  private long heldBytes; // of the outcomes that wait behind a deferred command
  private @Nullable ReplyWriter deferred; // the messages that follow the replies of the batch
  private long earlyBytes; // of the replies that the batch has sent already

  /** {@code whenDone} runs after each batch, unless the connection has closed. */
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
    this.atPause = atPause;
    this.whenDone = whenDone;
    this.record = new BatchRecord(backend, client, 0);
    this.maxBatchBytes = backend.settings().node().resp().inFlightBytes();
  }

  /** Call it before more input is added to the queue. */
  void inputArrives() {
    pops.clientContinues();
    arrivals.endGroup();
  }

  /** The connection has closed. A batch that is in flight returns the popped elements itself. */
  void closed() {
    if (!busy) {
      executed();
      pops.fail(List.of());
    }
    resumeBatch();
  }

  private void executed() {
    arrivals.executed(inbox.isClosed() ? Long.MAX_VALUE : inbox.removed());
    inbox.executed();
  }

  boolean startsAfterOtherInput() {
    return arrivals.hasUncheckedRead();
  }

  boolean isBusy() {
    return busy;
  }

  /** The size of the outcomes and messages that wait for the replies to earlier commands. */
  long heldBytes() {
    return heldBytes + (deferred == null ? 0 : deferred.length());
  }

  /** The number of completed batches. */
  long batches() {
    return batches;
  }

  /** Answers the current batch with an unknown outcome, and ignores the real outcome later. */
  void giveUp(String why) {
    busy = false;
    ReplyWriter out = new ReplyWriter(client.version());
    for (int i = 0; i < unanswered; i++) {
      writeReply(() -> unknown(why), out);
    }
    out.moveTo(context);
    sendDeferred();
  }

  private static Reply unknown(String why) {
    throw new CommandException(new Outcome.Unknown(why));
  }

  /** Starts the next batch if it has only plain {@code SET}s, and these can stay bytes. */
  boolean startPlainSets() {
    PlainSets sets = inbox.plainSets(batchSize.limit());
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
        this::finishPlainSets)) {
      return false;
    }
    busy = true;
    unanswered = sets.count();
    record = new BatchRecord(backend, client, 0);
    record.addAll(set, sets);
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
        : client.router().has(Feature.TRANSACTIONS) && !backend.redirection().isOn();
  }

  private CommandBatch newBatch(boolean ordered) {
    return ordered
        ? order.batch(client.router(), client.options())
        : new CommandBatch(client.router(), client.options());
  }

  private void finishPlainSets(List<Outcome> unlessAllDone) {
    ReplyWriter out = newWriter();
    for (int i = busy && unlessAllDone.isEmpty() ? unanswered : 0; i > 0; i--) {
      if (client.wantsNextReply()) {
        out.ok();
      }
    }
    List<Supplier<Reply>> replies = new ArrayList<>();
    unlessAllDone.forEach(outcome -> replies.add(() -> Reply.of(new StepAnswers(outcome).ok())));
    finishBatch(out, replies, unanswered);
  }

  private ReplyWriter newWriter() {
    return ReplyWriter.ofBatch(client.version()).counting(backend.clients().errors());
  }

  /** Whether {@code CLIENT PAUSE} holds the next request at this node. The queue must have one. */
  boolean nextIsPaused() {
    PublishPause pause = backend.clients().publishPause();
    return pause.isOn() && isNext(name -> pause.holds(name, client));
  }

  private boolean isNext(Predicate<String> name) {
    Optional<Command> next = backend.commands().find(inbox.first().words());
    return next.isPresent() && name.test(next.get().name());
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
      flushSoon();
      arrivals.await(this::afterWait);
    } else if (tracker == null || tracker.admitsBatch(() -> onThread(context, this::afterWait))) {
      runBatch();
    }
  }

  private void afterWait() {
    if (!busy && context.channel().isActive()) {
      whenDone.run();
    }
  }

  /**
   * Keeps a message behind the replies of the batch, if a script of the batch may have published
   * it. Returns false if the caller must send it.
   */
  boolean defer(Reply message) {
    ReplyWriter out = deferred;
    if (out != null) {
      if (out.length() == 0) {
        Runnable send = () -> sendDeferred(out);
        var _ = context.executor().schedule(send, MAX_DEFERRED_MILLIS, TimeUnit.MILLISECONDS);
      }
      message.write(out);
      if (out.length() > MAX_DEFERRED_BYTES) {
        sendDeferred();
      }
    }
    return out != null;
  }

  private void deferMessagesIfScript(Optional<Command> found) {
    if (deferred == null && found.filter(this::runsScript).isPresent()) {
      deferred = new ReplyWriter(client.version());
    }
  }

  private boolean runsScript(Command command) {
    return command.name().equals("exec")
        ? client.transaction().stream()
            .flatMap(open -> open.commands().stream())
            .flatMap(queued -> backend.commands().named(queued.name()).stream())
            .anyMatch(queued -> queued.isIn(Category.SCRIPTING))
        : command.isIn(Category.SCRIPTING);
  }

  private void sendDeferred(ReplyWriter expected) {
    if (expected.equals(deferred)) {
      sendDeferred();
    }
  }

  private void sendDeferred() {
    ReplyWriter out = deferred;
    deferred = null;
    if (out != null && out.length() > 0 && context.channel().isActive()) {
      out.moveTo(context);
      flushSoon();
    }
  }

  private void runBatch() {
    busy = true;
    record = new BatchRecord(backend, client, usualCommands);
    boolean ordered = isOrdered();
    CommandBatch batch = newBatch(ordered);
    Router.@Nullable Glance[] glances = new Router.Glance[batch.router().shards()];
    ReplyWriter out = newWriter();
    List<Supplier<Reply>> waiting = new ArrayList<>(); // all replies from the first pending one on
    WriteOrder writes = new WriteOrder(client, batch.router(), backend, ordered);
    long now = backend.clock().epochMillis();
    boolean subscribed = client.isSubscribed();
    long weight = 0;
    int taken = 0;
    boolean more = true;
    while (more && !inbox.isEmpty() && taken < batchSize.limit() && out.length() < LARGE) {
      WireRequest request = inbox.first();
      Optional<Command> found = backend.commands().find(request.words());
      boolean blocks = found.isPresent() && mayBlock(found.get(), request);
      boolean batched = found.isEmpty() || (!blocks && joinsBatch(found.get(), waiting));
      weight += request.weight();
      boolean inOrder =
          found.isEmpty() || writes.admits(found.get(), request.words(), waiting.isEmpty());
      if (taken > 0 && (!batched || !inOrder || weight > maxBatchBytes || nextIsPaused())) {
        break;
      }
      inbox.removeFirst();
      taken++;
      record.add(found.orElse(null), request);
      client
          .stats()
          .recordCommand(found.isEmpty() ? ClientStats.NO_COMMAND : found.get().name(), now);
      if (subscribed) {
        deferMessagesIfScript(found);
      }
      Plan plan = pops.begin(CommandDispatcher.plan(found, request, client, backend));
      switch (plan) {
        case Plan.Now(var reply) -> {
          if (waiting.isEmpty()) {
            writeReply(reply, out);
          } else {
            waiting.add(reply);
          }
        }
        case Plan.Keyed keyed when blocks -> {
          block(keyed, out);
          return;
        }
        case Plan.Keyed keyed ->
            readOrAdd(keyed, found.orElseThrow(), batch, glances, out, waiting);
        case Plan.Later _, Plan.Awaited _ -> {
          if (batched) {
            throw new IllegalStateException("an asynchronous command must run alone: " + found);
          }
          unanswered = 1;
          runAlone(plan, out);
          return;
        }
      }
      more =
          (batched || hasOpenedTransaction(found.orElseThrow()))
              && !arrivals.followsWrites(inbox.removed() + 1);
    }
    submit(batch, out, waiting, taken);
  }

  /** The commands behind it are only queued, so they need no batch of their own. */
  private boolean hasOpenedTransaction(Command command) {
    return command.name().equals("multi") && client.transaction().isPresent();
  }

  boolean nextEndsTransaction() {
    return client.transaction().isPresent() && inbox.hasRequest() && isNext("exec"::equals);
  }

  private void submit(
      CommandBatch batch, ReplyWriter out, List<Supplier<Reply>> waiting, int count) {
    if (waiting.isEmpty()) {
      finishBatch(out, waiting, count);
      return;
    }
    if (out.length() > 0) { // before any message that is pushed to the client in the meantime
      out.moveTo(context);
      flushSoon();
    }
    unanswered = waiting.size();
    BatchExecution execution = batch.inParts();
    execution.start(() -> onThread(context, () -> answer(execution, out, waiting, count)));
  }

  /** The reply to the command with that number in a batch. */
  private record BatchReply(BatchRecord record, Plan.Keyed keyed, CommandBatch batch, int number)
      implements PopReplies.MayPop {
    @Override
    public @Nullable Popped popped() {
      return keyed.steps().size() == 1
          ? Popped.of(keyed.steps().getFirst(), batch.answers(number).outcome(0))
          : null;
    }

    @Override
    public Reply get() {
      return record.replyTo(keyed, batch.answers(number));
    }
  }

  private record UnblockedReply(Plan.Keyed keyed, Outcome outcome) implements PopReplies.MayPop {
    @Override
    public @Nullable Popped popped() {
      return Popped.of(keyed.steps().getFirst(), outcome);
    }

    @Override
    public Reply get() {
      return keyed.replyTo(new StepAnswers(outcome));
    }
  }

  /** The first replies of a paused batch, which have their outcomes. */
  private static List<Supplier<Reply>> answered(
      BatchExecution execution, List<Supplier<Reply>> waiting) {
    int count = 0;
    while (!(waiting.get(count) instanceof BatchReply next) || execution.isAnswered(next.number)) {
      count++;
    }
    return waiting.subList(0, count);
  }

  /** Ends a batch, or sends the replies that it has at a pause. */
  private void answer(
      BatchExecution execution, ReplyWriter out, List<Supplier<Reply>> waiting, int count) {
    if (busy && !context.channel().isActive() && execution.mayStillWrite()) {
      List<Supplier<Reply>> unsent = answered(execution, waiting);
      pops.skip(unsent);
      unsent.clear();
      execution.forgetAnswered(); // the client has gone, but its writes must have no holes
      execution.resume();
      return;
    }
    if (!execution.isPaused() || !busy || !context.channel().isActive()) {
      finishBatch(out, waiting, count);
      return;
    }
    List<Supplier<Reply>> ready = answered(execution, waiting);
    ready.forEach(reply -> writeReply(reply, out));
    ready.clear();
    unanswered = waiting.size();
    execution.forgetAnswered();
    heldBytes = execution.heldBytes();
    atPause.run();
    earlyBytes += out.length();
    out.moveTo(context);
    context.flush();
    paused = execution::resume;
    resumeBatch();
  }

  /** Continues a paused batch, unless the client has yet to read earlier replies. */
  void resumeBatch() {
    Runnable rest = paused;
    if (rest != null && (context.channel().isWritable() || !context.channel().isActive())) {
      paused = null;
      rest.run();
    }
  }

  /** A report that waited for an earlier reply would not count toward {@link #LARGE}. */
  private static boolean joinsBatch(Command command, List<Supplier<Reply>> waiting) {
    return command.mode() == Command.Mode.BATCHED && (waiting.isEmpty() || !command.isReport());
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
    BatchRecord own = record;
    call.whenWaiting(() -> {
      own.waits();
      onThread(context, () -> context.channel().config().setAutoRead(true));
    });
    own.monitor(_ -> client.database());
    unanswered = 1;
    client.stats().setBlocking(Optional.of(call));
    client.stats().setPaused(backend.clients().publishPause().isOn());
    client.router().block(call);
    if (client.stats().connection().isInputClosed()) {
      call.cancel();
    }
  }

  private void unblock(Plan.Keyed keyed, Outcome outcome, ReplyWriter out) {
    client.stats().setBlocking(Optional.empty());
    if (outcome instanceof Outcome.Refused(Refusal why) && why.equals(BlockingCall.CANCELLED)) {
      inbox.close(); // a command without a reply was not executed
      finishBatch(out, List.of(), 1);
    } else {
      finishBatch(out, List.of(new UnblockedReply(keyed, outcome)), 1);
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
            || (!command.keys().isOneKey() && needsCoordinator(keyed.steps(), batch.router()));
    StepAnswers direct =
        waiting.isEmpty() && !coordinated ? glance(keyed.steps(), batch, glances) : null;
    if (direct != null) {
      writeReply(record.replyTo(keyed, direct), out);
      return;
    }
    Optional<Refusal> refusal = client.router().checks().refuse(keyed.steps());
    if (refusal.isPresent()) { // checked here, or the router would refuse the whole batch
      waiting.add(() -> Reply.error(CommandException.line(refusal.get())));
    } else {
      int number = coordinated ? batch.addForCoordinator(keyed.steps()) : batch.add(keyed.steps());
      waiting.add(new BatchReply(record, keyed, batch, number));
    }
  }

  /** A client that accepts stale reads gets {@code MGET} and {@code EXISTS} shard by shard. */
  private boolean needsCoordinator(List<Step> steps, Router router) {
    return ExecRouting.isNeededFor(steps, router)
        && router.has(Feature.TRANSACTIONS)
        && (client.readsAtLeaders() || !CommandBatch.arePlainReads(steps));
  }

  private void runAlone(Plan plan, ReplyWriter out) {
    switch (plan) {
      case Plan.Now(var reply) -> finishBatch(out, List.of(reply), 1);
      case Plan.Later(var work) -> runAlone(Plan.after(work, Plan::now), out);
      case Plan.Awaited(var work) -> {
        var _ =
            work.get()
                .exceptionally(failure ->
                    () -> {
                      throw new IllegalStateException("an asynchronous command failed", failure);
                    })
                .thenAccept(rest -> onThread(context, () -> resume(rest, out)));
      }
      case Plan.Keyed _ -> throw new IllegalStateException("steps must begin their command");
    }
  }

  private void resume(Supplier<Plan> rest, ReplyWriter out) {
    try {
      if (busy) {
        runAlone(rest.get(), out);
      }
    } catch (RuntimeException e) {
      finishBatch(out, List.of(() -> Errors.reply(e)), 1);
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

  /** Runs {@code work} on the channel's thread; drops it if the server has stopped. */
  static void onThread(ChannelHandlerContext context, Runnable work) {
    onThread(context.executor(), work);
  }

  static void onThread(Executor loop, Runnable work) {
    try {
      loop.execute(work);
    } catch (RejectedExecutionException e) {
      LOG.debug("dropped a reply, since the server has stopped", e);
    }
  }

  private void finishBatch(ReplyWriter out, List<Supplier<Reply>> waiting, int requests) {
    executed();
    if (!busy) {
      pops.fail(waiting);
      return; // giveUp() has answered it
    }
    busy = false;
    client.stats().setPaused(false);
    heldBytes = 0;
    batches++;
    backend.clients().count(requests);
    boolean open = context.channel().isActive();
    for (int i = 0; open && i < waiting.size(); i++) {
      writeReply(waiting.get(i), out);
    }
    usualCommands = requests;
    record.monitor(_ -> client.database());
    record.finish(true);
    if (!open) {
      pops.fail(waiting);
      return;
    }
    batchSize.adapt(earlyBytes + out.length());
    earlyBytes = 0;
    out.moveTo(context);
    sendDeferred();
    if (client.transaction().isEmpty() || !inbox.hasRequest() || !context.channel().isWritable()) {
      flushSoon(); // else the replies go out with that of EXEC, in one system call
    }
    whenDone.run();
  }

  /**
   * Flushes after this thread has processed the input of all its connections. A client that wakes
   * up earlier would compete for the processor with the requests of the others.
   */
  void flushSoon() {
    if (!context.channel().isWritable()) {
      context.flush();
    } else if (!flushing) {
      flushing = true;
      onThread(
          context,
          () -> {
            flushing = false;
            context.flush();
          });
    }
  }

  private void writeReply(Supplier<Reply> reply, ReplyWriter out) {
    writeReply(Errors.replyOrError(reply), out);
    earlyBytes += pops.sendIfPopped(reply, out);
  }

  private void writeReply(Reply reply, ReplyWriter out) {
    out.setVersion(client.version());
    int before = out.length();
    if (client.wantsNextReply() || reply instanceof Reply.Pushed) {
      reply.write(out);
    }
    record.replied(reply, out.length() - before);
  }
}
