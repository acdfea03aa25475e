package dev.memdi.edge.resp;

import static dev.memdi.edge.resp.ChannelThread.onThread;

import dev.memdi.api.Outcome;
import dev.memdi.api.SizeEstimate;
import dev.memdi.command.CommandException;
import dev.memdi.command.Popped;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.Transaction;
import dev.memdi.edge.resp.dispatch.BatchRecord;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.command.BatchExecution;
import dev.memdi.routing.command.CommandBatch;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the replies of the batch that a {@link CommandPipeline} has in flight, in the order of its
 * requests. Runs on the channel's thread.
 *
 * <p>The methods pass two parts of a batch along: {@code out} has the bytes of the replies that are
 * not sent yet, and {@code waiting} has all replies from the first one that needs an outcome.
 */
final class PipelineReplies {
  /** A reply that needs the outcomes of a batch, up to the command with that number. */
  interface OfBatch extends Supplier<Reply> {
    int number();
  }

  /** A reply that is made even if nobody gets it, since that may publish a message. */
  record Effect(int number, Supplier<Reply> reply) implements OfBatch {
    @Override
    public Reply get() {
      return reply.get();
    }
  }

  record BatchReply(BatchRecord record, Plan.Keyed keyed, CommandBatch batch, int number)
      implements OfBatch, PopReplies.MayPop {
    @Override
    public @Nullable Popped popped() {
      int at = PopReplies.positionOfPop(keyed);
      return at < 0 ? null : Popped.of(keyed.steps().get(at), batch.answers(number).outcome(at));
    }

    @Override
    public long size() {
      StepAnswers answers = batch.answers(number);
      return answers.size() == 1 ? SizeEstimate.of(answers.outcome(0)) : Integer.MAX_VALUE;
    }

    @Override
    public Reply get() {
      return record.replyTo(keyed, batch.answers(number));
    }
  }

  record UnblockedReply(Plan.Keyed keyed, Outcome outcome) implements PopReplies.MayPop {
    @Override
    public @Nullable Popped popped() {
      return Popped.of(keyed.steps().getFirst(), outcome);
    }

    @Override
    public long size() {
      return SizeEstimate.of(outcome);
    }

    @Override
    public Reply get() {
      return keyed.replyTo(new StepAnswers(outcome));
    }
  }

  /** Beyond these, messages no longer wait for the reply of a script. */
  private static final int MAX_DEFERRED_BYTES = 4 << 20;

  private static final int MAX_DEFERRED_MILLIS = 1000;

  private final RespBackend backend;
  private final Client client;
  private final RequestQueue inbox;
  private final ArrivalOrder arrivals;
  private final PopReplies pops;
  private final ChannelHandlerContext context;
  private final Runnable atPause;
  private final Runnable whenDone;
  private final BatchSize batchSize = new BatchSize();
  private boolean busy; // a batch is being executed
  private int unanswered; // commands of that batch
  private boolean flushing; // a flush is scheduled
  private long batches; // completed ones
  private int usualCommands; // in the last batch
  private BatchRecord record; // of the latest batch
  private @Nullable BatchExecution paused; // continues when the client has read its replies
  private long heldBytes; // of the outcomes that wait behind a deferred command
  private @Nullable ReplyWriter deferred; // the messages that follow the replies of the batch
  private long sentAt; // when the batch began to wait for its outcomes
  private long earlyBytes; // of the replies that the batch has sent already

  PipelineReplies(
      RespBackend backend,
      Client client,
      RequestQueue inbox,
      ArrivalOrder arrivals,
      PopReplies pops,
      ChannelHandlerContext context,
      Runnable atPause,
      Runnable whenDone) {
    this.backend = backend;
    this.client = client;
    this.inbox = inbox;
    this.arrivals = arrivals;
    this.pops = pops;
    this.context = context;
    this.atPause = atPause;
    this.whenDone = whenDone;
    this.record = new BatchRecord(backend, client, 0);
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

  /** The maximum number of commands in the next batch. */
  int batchLimit() {
    return batchSize.limit();
  }

  /**
   * Whether the next batch may add its replies. Short ones need not wait for a client that reads
   * late, since they take less memory than their requests.
   */
  boolean hasRoom() {
    return context.channel().isWritable()
        || (batchSize.hadShortReplies()
            && client.stats().connection().output().unsent()
                > ClientMemory.SMALL // not a mere pause
            && backend.memory().used() < backend.memory().limit() / 2);
  }

  BatchRecord record() {
    return record;
  }

  /** The connection is busy from now until {@link #finishBatch} or {@link #giveUp}. */
  BatchRecord beginBatch() {
    busy = true;
    record = new BatchRecord(backend, client, usualCommands);
    return record;
  }

  /** Begins a batch that {@link #finishPlainSets} ends. */
  BatchRecord beginPlainSets(int count) {
    busy = true;
    unanswered = count;
    record = new BatchRecord(backend, client, 0);
    return record;
  }

  ReplyWriter newWriter() {
    return ReplyWriter.ofBatch(client.version()).counting(backend.clients().errors());
  }

  void writeReply(Supplier<Reply> reply, ReplyWriter out) {
    boolean isWanted = client.wantsReplies();
    earlyBytes += pops.before(reply, out);
    writeReply(Errors.replyOrError(reply), out);
    earlyBytes += pops.after(reply, isWanted, out);
  }

  void writeReply(Reply reply, ReplyWriter out) {
    out.setVersion(client.version());
    int before = out.length();
    if (client.wantsNextReply() || reply instanceof Reply.Pushed) {
      reply.write(out);
    }
    record.replied(reply, out.length() - before);
  }

  /** Sends the replies so far, ahead of any message that is pushed while the others wait. */
  void await(int commands, ReplyWriter out) {
    if (out.length() > 0) {
      out.moveTo(context);
      flushSoon();
    }
    unanswered = commands;
    sentAt = backend.clock().nanos();
  }

  /** Ends a batch, or sends the replies that it has at a pause. */
  void answer(BatchExecution execution, ReplyWriter out, List<Supplier<Reply>> waiting, int count) {
    if (busy && isOver() && execution.mayStillWrite()) {
      List<Supplier<Reply>> unsent = answered(execution, waiting);
      pops.skip(unsent);
      runEffects(unsent);
      unsent.clear();
      execution.forgetAnswered(); // the client has gone, but its writes must have no holes
      if (backend.clock().nanos() - sentAt >= client.options().timeout().toNanos()) {
        execution.abandon(); // large commands take turns, and would delay others for minutes
      }
      execution.resume();
      return;
    }
    if (!execution.isPaused() || !busy || isOver()) {
      finishBatch(out, waiting, count);
      return;
    }
    List<Supplier<Reply>> ready = answered(execution, waiting);
    ready.forEach(reply -> writeReply(reply, out));
    earlyBytes += pops.send(out);
    ready.clear();
    unanswered = waiting.size();
    execution.forgetAnswered();
    heldBytes = execution.heldBytes();
    atPause.run();
    earlyBytes += out.length();
    out.moveTo(context);
    context.flush();
    paused = execution;
    resumeBatch();
  }

  /** Later writes of the batch have taken effect, so the messages between them must too. */
  private static void runEffects(List<Supplier<Reply>> unsent) {
    unsent.stream().filter(Effect.class::isInstance).forEach(Errors::replyOrError);
  }

  /** A closed channel alone does not end the replies, since some commands take effect in them. */
  boolean isOver() {
    return inbox.isClosed() && !context.channel().isActive();
  }

  /** Continues a paused batch, unless the client has yet to read earlier replies. */
  void resumeBatch() {
    BatchExecution rest = paused;
    if (rest != null && (context.channel().isWritable() || !context.channel().isActive())) {
      paused = null;
      rest.resume();
    }
  }

  /** The first replies of a paused batch, which have their outcomes. */
  private static List<Supplier<Reply>> answered(
      BatchExecution execution, List<Supplier<Reply>> waiting) {
    int count = 0;
    while (!(waiting.get(count) instanceof OfBatch next) || execution.isAnswered(next.number())) {
      count++;
    }
    return waiting.subList(0, count);
  }

  void finishPlainSets(List<Outcome> unlessAllDone) {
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

  void finishBatch(ReplyWriter out, List<Supplier<Reply>> waiting, int requests) {
    executed();
    if (!busy) {
      pops.fail(waiting);
      return; // giveUp() has answered it
    }
    busy = false;
    client.stats().setPaused(false);
    heldBytes = 0;
    batches++;
    backend.clients().count(requests, client.node().caller().origin());
    boolean open = !isOver();
    for (int i = 0; open && i < waiting.size(); i++) {
      writeReply(waiting.get(i), out);
    }
    earlyBytes += pops.send(out);
    if (!open) {
      runEffects(waiting);
    }
    client.node().endAudits();
    usualCommands = requests;
    record.monitor(_ -> client.database());
    record.finish();
    if (!open) {
      pops.fail(waiting);
      return;
    }
    batchSize.adapt(earlyBytes + out.length(), requests);
    earlyBytes = 0;
    out.moveTo(context);
    sendDeferred();
    if (!areOnlyQueued(requests) || !inbox.hasRequest() || !context.channel().isWritable()) {
      flushSoon(); // else the replies go out with that of EXEC, in one system call
    }
    whenDone.run();
  }

  /** Whether the last requests, up to that number, all belong to the open transaction. */
  boolean areOnlyQueued(int requests) {
    return client.transaction().isPresent() && requests <= 1 + client.transaction().get().size();
  }

  private void executed() {
    arrivals.executed(inbox.isClosed() ? Long.MAX_VALUE : inbox.removed());
    inbox.startedBytes(client.answers().requestBytes());
    Transaction open = inbox.isClosed() ? null : client.transaction().orElse(null);
    inbox.executed(open == null ? 0 : open.weight());
    client.endSearches();
  }

  /** Answers the current batch with an unknown outcome, and ignores the real outcome later. */
  void giveUp(String why) {
    busy = false;
    client.node().endAudits();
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

  /** The connection has ended. A batch that is in flight returns the popped elements itself. */
  void closed() {
    if (!busy) {
      executed();
      pops.fail(List.of());
    }
    resumeBatch();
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

  /** The batch has a script, so {@link #defer} keeps messages from now on. */
  void deferMessages() {
    if (deferred == null) {
      deferred = new ReplyWriter(client.version());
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
}
