package dev.memdi.edge.resp;

import static dev.memdi.edge.resp.ChannelThread.onThread;

import dev.memdi.access.Need;
import dev.memdi.access.Origin;
import dev.memdi.edge.output.PacedOutput;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.ConnectionMemory;
import dev.memdi.edge.resp.client.GuardedNode;
import dev.memdi.edge.resp.client.PublishPause;
import dev.memdi.edge.resp.client.PushedAnswers;
import dev.memdi.edge.resp.client.Tracker;
import dev.memdi.edge.resp.client.UnguardedNode;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.protocol.ConnectionActivity;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.memory.Intake;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.guard.SetRuns;
import dev.memdi.tls.ClientTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Netty handler of one client connection, which decides when its requests are read and started. It
 * stops reading while too many requests wait, and {@link #whyInputWaits} names what delays the next
 * batch of its {@link CommandPipeline}. If the client leaves, it outlives its channel until the
 * received requests have run. Runs on the channel's thread.
 */
final class Connection extends ChannelInboundHandlerAdapter {
  /** Why the connection starts no batch. */
  private enum Wait {
    /** A wait for a timer or for the users has begun and not ended. */
    SUSPENDED,
    BATCH_IN_FLIGHT,
    UNREAD_REPLIES,
    /** See {@link HeldOutput}. */
    OTHER_NODES,
    CLOSED,
    PUBLISH_RATE,
    /** See {@link dev.memdi.memory.ConnectionAccounts#isOverrun}. */
    EVICTED_CLIENTS,
    /** The next command needs a permission that depends on users which the node has not read. */
    USERS,
    /** The next command is for a Sentinel, whose node serves keys but knows no primary yet. */
    PRIMARY
  }

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
  private static final Duration PUBLISHER_PAUSE = Duration.ofMillis(5);
  private static final Duration PRIMARY_POLL = Duration.ofMillis(20);

  /** After a second, a client had better ask the next Sentinel. */
  private static final int MAX_PRIMARY_POLLS = 50;

  /** The time in which a new client can choose local reads or another keyspace, or check health. */
  private static final Duration OUTAGE_GRACE = Duration.ofSeconds(2);

  /** The heap of an idle connection. */
  private static final int IDLE_BYTES = 6 << 10;

  private final RespBackend backend;
  private final Function<Channel, GuardedNode> node;
  private final String keyspace;
  private final int database;
  private final long openedAt;
  private @Nullable RequestQueue inbox;
  private volatile @Nullable ChannelHandlerContext active;
  private volatile boolean isCutOff;
  private int moves; // of Outages, when this connection last looked
  private long idleSeconds;
  private long pauseMillis;
  private boolean suspended; // until a timer or the arrival of the users calls advance
  private @Nullable HeldOutput held;
  private @Nullable Client client;
  private boolean hasWaitedForUsers;
  private int primaryPolls;
  private @Nullable CommandPipeline pipeline;
  private @Nullable GracefulClose gracefulClose;
  private @Nullable ClientOutput output;

  Connection(RespBackend backend, UnguardedNode node) {
    this(
        backend,
        channel ->
            GuardedNode.anonymous(
                node, Origin.of("resp", channel.remoteAddress()), ClientTls.userOf(channel)),
        backend.settings().node().resp().keyspace(),
        0);
  }

  /** A connection that starts with the permissions that {@code node} gives it, in this keyspace. */
  Connection(
      RespBackend backend, Function<Channel, GuardedNode> node, String keyspace, int database) {
    this.keyspace = keyspace;
    this.database = database;
    this.openedAt = backend.clock().nanos();
    this.moves = backend.outages().moves();
    this.backend = backend;
    this.node = node;
  }

  /** What the {@link Intake} asks and tells. */
  private final class Input implements Intake.BacklogSource {
    @Override
    public void resume() {
      updateReading(opened(active));
    }

    @Override
    public void checkReader(boolean hasRead) {
      if (!hasRead) {
        inbox().readsNothing();
        resume();
      }
      output().checkProgress();
    }

    @Override
    public void dropBacklog() {
      output().refuseBacklog();
      resume();
    }

    @Override
    public boolean awaitsSender() {
      return client().stats().waiting().isPresent()
          ? inbox().parsed() + inbox().unparsed() > ClientMemory.SMALL // it may block for ever
          : !(replies().isBusy() || inbox().hasWork());
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    active = context;
    GuardedNode access = node.apply(context.channel());
    PacedOutput paced = new PacedOutput(context.channel(), "Redis", IDLE_BYTES, backend.memory());
    context.pipeline().addBefore(context.name(), null, paced);
    RequestQueue inbox =
        new RequestQueue(
            backend.settings(),
            backend.live()::limits,
            backend.memory().account(),
            paced.account().intakeOf(new Input()),
            this::isUnauthenticated);
    this.inbox = inbox;
    Client opened =
        new Client(
            backend.clients().nextId(backend.clock().epochMillis()),
            context.channel().remoteAddress() instanceof InetSocketAddress remote
                ? text(remote)
                : access.caller().origin().address() + ":0", // of an HTTP request
            text(context.channel().localAddress()),
            new ClientStats(
                new ConnectionActivity(context.channel(), inbox, paced),
                backend.clock().epochMillis()),
            access,
            keyspace,
            backend.live(),
            ChannelThread.of(context),
            push -> output().push(push),
            new PushedAnswers(
                backend.settings().limits().sessionPendingBytes(),
                () -> onThread(context, () -> pushAnswers(context))),
            () -> cutOff(context),
            new ConnectionMemory(
                paced.account().state(false),
                paced.account().state(true),
                this::stateBytes,
                this::isAnonymous));
    opened.selectDatabase(database);
    client = opened;
    held = new HeldOutput(context, backend.clients().peers(), () -> advance(context));
    opened.holdOutputWith(held::hold);
    CommandPipeline commands =
        new CommandPipeline(
            backend,
            opened,
            inbox,
            runsOf(context.executor()),
            context,
            () -> output().countMemory(),
            () -> afterBatch(context));
    pipeline = commands;
    paced.countSentBy(backend.statistics().output()::add);
    paced.excuseWhile(commands.replies()::isBusy);
    paced.account().anonymousWhile(this::isUnauthenticated);
    gracefulClose = new GracefulClose(context, inbox, commands.replies(), opened);
    output = new ClientOutput(backend, context, inbox, commands.replies(), opened, gracefulClose);
    paced.outlastChannel(opened::close);
    backend.clients().add(opened);
    context.fireChannelActive();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (client == null) {
      return;
    }
    pipeline().endWaitIfClientLeft();
    output().countMemory();
    inbox().whenClosed(this::release);
    boolean isLocal = !(context.channel() instanceof DuplexChannel); // ends with its HTTP request
    if (inbox().isClosed() || isLocal || client().isJavaClient()) { // which resends its requests
      inbox().close();
    }
    replies().resumeBatch();
    advance(context);
  }

  /** The channel has closed, and no further command will start. */
  private void release() {
    client().cancelBlocking();
    replies().closed();
    client().answers().requests().close();
    output().pushAnswers();
    client().channels().close();
    backend.subscriptions().unsubscribeAll(client());
    backend.tracking().close(client());
    backend.clients().remove(client());
    client().memory().close();
    client().stats().connection().output().account().close();
  }

  private SetRuns runsOf(EventExecutor thread) {
    long pendingBytes = backend.settings().limits().sessionPendingBytes();
    Executor loop = task -> onThread(thread, task);
    return backend.shared().setRuns().computeIfAbsent(thread, _ -> new SetRuns(loop, pendingBytes));
  }

  private static String text(Object address) {
    return address instanceof InetSocketAddress inet
        ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
        : String.valueOf(address);
  }

  void closeIfUserRemoved() {
    if (client != null && client.node().user().isRemoved()) {
      gracefulClose().afterAnswers();
    }
  }

  private boolean isUnauthenticated() {
    return !client().node().meets(Need.USER);
  }

  private boolean isAnonymous() {
    return backend.sentinels().isOwnPort() || isUnauthenticated();
  }

  private long stateBytes() {
    return client().stateBytes(client().isSubscribed() ? backend.clients().nodes() : 1);
  }

  private RequestQueue inbox() {
    return opened(inbox);
  }

  private Client client() {
    return opened(client);
  }

  private CommandPipeline pipeline() {
    return opened(pipeline);
  }

  private PipelineReplies replies() {
    return pipeline().replies();
  }

  private ClientOutput output() {
    return opened(output);
  }

  GracefulClose gracefulClose() {
    return opened(gracefulClose);
  }

  private static <T> T opened(@Nullable T part) {
    if (part == null) {
      throw new IllegalStateException("the connection was never opened");
    }
    return part;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    idleSeconds = 0;
    pipeline().inputArrives();
    ByteBuf more = (ByteBuf) message;
    backend.statistics().input().add(more.readableBytes());
    try {
      if (gracefulClose().dropsInput()) {
        return;
      }
      boolean wasPaused = !context.channel().config().isAutoRead() || isOutputClosed(context);
      inbox().append(more, replies().hasRoom());
      // Netty reads all that a closed socket has left, whether the connection is paused or not.
      if (wasPaused && inbox().isOverdrawn() && client().stats().connection().hasPeerClosed()) {
        inbox().dropForLackOfMemory();
      }
    } finally {
      more.release();
    }
    if (!shouldRead() && client().stats().waiting().isPresent()) {
      output().disconnect("has sent too many requests behind a blocking command");
    } else if (!reads(context)) {
      context.channel().config().setAutoRead(false);
    }
  }

  /**
   * After a failed write, it takes what the socket has left. The end of that closes the channel.
   */
  private boolean reads(ChannelHandlerContext context) {
    return isOutputClosed(context)
        || (shouldRead() && inbox().hasMemoryToRead(replies().hasRoom(), replies().isBusy()));
  }

  private static boolean isOutputClosed(ChannelHandlerContext context) {
    return context.channel() instanceof DuplexChannel socket && socket.isOutputShutdown();
  }

  private void updateReading(ChannelHandlerContext context) {
    context.channel().config().setAutoRead(gracefulClose().dropsInput() || reads(context));
  }

  /** The answered requests of a Java client have freed their memory. */
  private void pushAnswers(ChannelHandlerContext context) {
    output().pushAnswers();
    if (!context.channel().config().isAutoRead()) {
      updateReading(context);
    }
  }

  /** Keeps reading from a blocked client, to notice when it disconnects. */
  private boolean shouldRead() {
    return inbox().shouldRead(replies().hasRoom())
        || (client().stats().waiting().isPresent()
            && (inbox().shouldRead(true) || inbox().shouldRead(false)));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (pipeline().startsAfterOtherInput()) {
      onThread(context, () -> advance(context));
    } else {
      advance(context);
    }
    super.channelReadComplete(context);
  }

  /** A client that has closed its output still gets its replies before the connection closes. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof ChannelInputShutdownEvent) {
      pipeline().endWaitIfClientLeft();
      if (isOutputClosed(context)) {
        var _ = context.close(); // both sides are closed
      } else {
        advance(context);
      }
    } else if (event instanceof ChannelOutputShutdownEvent) {
      updateReading(context);
      if (client().stats().connection().isInputClosed()) {
        var _ = context.close();
      }
    }
    super.userEventTriggered(context, event);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
    updateReading(context);
    if (context.channel().isWritable()) {
      output().progressed();
      // in a task, since this event may come between two pieces of a reply
      onThread(
          context,
          () -> {
            replies().resumeBatch();
            pushAnswers(context);
            advance(context);
          });
    }
    super.channelWritabilityChanged(context);
  }

  /** Closes a client that has been idle for too long. Called each second while there is a limit. */
  void checkIdle(long limitSeconds) {
    boolean waits =
        suspended
            || replies().isBusy()
            || client().isSubscribed()
            || client().stats().is(ClientStats.ClientFlag.MONITOR)
            || client().answers().areOwed()
            || client().stats().connection().output().unsent() > 0;
    idleSeconds = waits ? 0 : idleSeconds + 1;
    if (idleSeconds > limitSeconds) {
      gracefulClose().closeOutput();
    }
  }

  /** Sends the client away if this node can't serve it, or is sick. Called often meanwhile. */
  void checkOutage() {
    if (backend.clock().nanos() - openedAt >= OUTAGE_GRACE.toNanos()
        && backend.outages().shed(client())) {
      gracefulClose().shed();
    } else if (moves != backend.outages().moves() && !client().isJavaClient()) {
      moves = backend.outages().moves();
      gracefulClose().afterSwitch();
    }
  }

  /** The node ends the connection, so no further command starts. Thread-safe. */
  private void cutOff(ChannelHandlerContext context) {
    isCutOff = true;
    var _ = context.close();
    onThread(context, inbox()::close);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (client == null) {
      LOG.warn("a connection to the keyspace {} could not be opened", keyspace, cause);
    } else if (cause instanceof IOException) {
      LOG.debug("the connection of client {} broke", client().id(), cause);
    } else {
      LOG.error("the connection of client {} failed", client().id(), cause);
      cutOff(context);
    }
    if (client == null || !isOutputClosed(context)) {
      var _ = context.close();
    }
  }

  /** Starts the next batch, or ends the connection, if it can. */
  private void advance(ChannelHandlerContext context) {
    switch (whyInputWaits(context)) {
      case null -> startNext(context);
      case PUBLISH_RATE, EVICTED_CLIENTS -> advanceAfter(PUBLISHER_PAUSE, context);
      case USERS -> {
        hasWaitedForUsers = true;
        var _ = backend.access().afterWaiting().thenRun(suspend(context));
      }
      case PRIMARY -> {
        primaryPolls++;
        advanceAfter(PRIMARY_POLL, context);
      }
      case SUSPENDED, BATCH_IN_FLIGHT, UNREAD_REPLIES, OTHER_NODES -> {} // their end calls advance
      case CLOSED -> {}
    }
  }

  /**
   * Null if the connection may take its next request. That request may still wait for {@code CLIENT
   * PAUSE}, or in {@link CommandPipeline#startBatch}.
   */
  private @Nullable Wait whyInputWaits(ChannelHandlerContext context) {
    if (suspended) {
      return Wait.SUSPENDED;
    } else if (replies().isBusy()) {
      return Wait.BATCH_IN_FLIGHT;
    } else if (!replies().hasRoom() && context.channel().isActive()) {
      return Wait.UNREAD_REPLIES;
    } else if (opened(held).isHeld()) {
      return Wait.OTHER_NODES;
    } else if (inbox().isClosed() || isCutOff) {
      return Wait.CLOSED;
    } else if (client().node().publishesTooFast()) {
      return Wait.PUBLISH_RATE;
    } else if (backend.memory().account().connections().isOverrun()) {
      return Wait.EVICTED_CLIENTS;
    } else if (needsUsers()) {
      return Wait.USERS;
    }
    return needsPrimary() ? Wait.PRIMARY : null;
  }

  private boolean needsPrimary() {
    return backend.outages().expectsPrimary()
        && primaryPolls < MAX_PRIMARY_POLLS
        && inbox().hasRequest()
        && (backend.sentinels().isOwnPort()
            || pipeline().isNext(command -> command.name().startsWith("sentinel|")));
  }

  private boolean needsUsers() {
    return backend.access().isWaiting()
        && !hasWaitedForUsers
        && client().node().user().isWaiting()
        && inbox().hasRequest()
        && pipeline().isNext(command -> !client().node().meets(command.needs()));
  }

  private void startNext(ChannelHandlerContext context) {
    hasWaitedForUsers = false;
    if (pipeline().startPlainSets()) {
      return;
    }
    if (inbox().hasRequest()) {
      if (!pipeline().nextIsPaused()) {
        pauseMillis = 0;
        pipeline().startBatch();
      } else if (!pipeline().nextAwaitsClientPause() || !client().closeIfGone()) {
        replies().flushSoon(); // the replies of an open transaction
        advanceAfter(nextPause(), context);
      }
    } else if (inbox().protocolError().isPresent()) {
      refuse(inbox().protocolError().get());
    } else if (client().stats().connection().isInputClosed()) {
      end(context);
    }
  }

  /** Doubles, so that one publisher continues soon, and a crowd of them seldom polls. */
  private Duration nextPause() {
    pauseMillis =
        Math.clamp(2 * pauseMillis, PUBLISHER_PAUSE.toMillis(), PublishPause.INTERVAL.toMillis());
    return Duration.ofMillis(pauseMillis);
  }

  private void advanceAfter(Duration time, ChannelHandlerContext context) {
    var _ = context.executor().schedule(suspend(context), time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns what ends the suspension. It queues a task, since a future would hide a failure. */
  private Runnable suspend(ChannelHandlerContext context) {
    suspended = true;
    Runnable resume =
        () -> {
          suspended = false;
          advance(context);
        };
    return () -> onThread(context, resume);
  }

  /** Replies with a protocol error and ends the connection. */
  private void refuse(String line) {
    if (backend.clients().shouldLogError(backend.clock().epochMillis())) {
      LOG.warn(
          "disconnected client {} at {}: {} (logged at most once a minute)",
          client().id(),
          client().address(),
          line);
    }
    output().write(Reply.error(line));
    gracefulClose().closeOutput();
  }

  /** Called after each batch. */
  private void afterBatch(ChannelHandlerContext context) {
    output().countMemory();
    if (client().transaction().isEmpty()) { // queued commands have not run yet
      client().memory().settle();
    }
    Tracker tracker = client().tracker();
    Reply invalidations = tracker == null ? null : tracker.afterBatch();
    if (invalidations != null) {
      output().push(invalidations);
    }
    if (!context.channel().isActive()) {
      checkOutage(); // the sweeps no longer find it
    }
    gracefulClose().closeIfDone();
    if (inbox().isClosed()) {
      return;
    }
    if (client().isClosing()) {
      end(context);
      return;
    }
    inbox().resume();
    if (inbox().shouldResumeReading()) {
      updateReading(context);
    }
    if (pipeline().nextEndsTransaction()) {
      advance(context); // in a task, its write would miss the burst of this iteration
    } else if (!inbox().isEmpty()
        || inbox().protocolError().isPresent()
        || client().stats().connection().isInputClosed()) {
      onThread(context, () -> advance(context)); // queued, so that other connections get their turn
    }
  }

  /** Closes the connection after the pending replies. */
  private void end(ChannelHandlerContext context) {
    inbox().close();
    var _ =
        context.writeAndFlush(context.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
  }
}
