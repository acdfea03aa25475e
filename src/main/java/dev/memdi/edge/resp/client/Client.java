package dev.memdi.edge.resp.client;

import dev.memdi.access.Caller;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.RequestDefaults;
import dev.memdi.edge.resp.client.ClientStats.ClientFlag;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.SlowExecution;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.routing.search.SearchClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The state of one client connection. Only the connection's thread changes it. */
public final class Client {
  private final long id;
  private final String address;
  private final String local;
  private final ClientStats stats;
  private final LiveSettings settings;
  private final GuardedNode anonymous;
  private final String home;

  private final StateChanges stateChanges = new StateChanges(this);
  private WatchedKeys watched = new WatchedKeys();
  private final Runnable close;
  private final ConnectionMemory memory;
  private final Executor thread;
  private final Consumer<Reply> pushes;
  private final PushedAnswers answers;
  private final ClientChannels channels = new ClientChannels();
  private volatile List<SlowExecution> slowSteps = List.of(); // of the batch; sessions add them
  private volatile String name = "";
  private volatile int version = 2;
  private volatile long javaProtocol; // 0 for other clients
  private volatile int database;
  private volatile GuardedNode node;
  private volatile GuardedRouter router;
  private @Nullable Ack ack; // if it has chosen one
  private @Nullable Consistency read;
  private IntPredicate readsLocally = _ -> false;
  private volatile @Nullable Tracker tracker;
  private volatile Runnable holdOutput = () -> {};
  private boolean silent;
  private int skipped; // how many of the next replies are left out
  private volatile @Nullable SearchClaim searches;
  private volatile Optional<Transaction> transaction = Optional.empty();

  /**
   * @param anonymous the node as the client may use it until it authenticates
   * @param home the keyspace that it starts in
   * @param pushes writes a message, on {@code thread}
   */
  public Client(
      long id,
      String address,
      String local,
      ClientStats stats,
      GuardedNode anonymous,
      String home,
      LiveSettings settings,
      Executor thread,
      Consumer<Reply> pushes,
      PushedAnswers answers,
      Runnable close,
      ConnectionMemory memory) {
    this.id = id;
    this.address = address;
    this.local = local;
    this.stats = stats;
    this.settings = settings;
    this.anonymous = anonymous;
    this.home = home;
    this.node = anonymous.authenticatedByDefault();
    this.router = node.router(home).map(this::forCommands).orElseThrow();
    this.thread = thread;
    this.pushes = pushes;
    this.answers = answers;
    this.close = close;
    this.memory = memory;
  }

  /** Resets the state to that of a new connection, except for its subscriptions. */
  public void reset() {
    name = "";
    version = 2;
    database = 0;
    node = anonymous.authenticatedByDefault();
    selectKeyspace(node.router(home).orElseThrow());
    readAtLeaders();
    stats.set(ClientFlag.MONITOR, false);
    stats.set(ClientFlag.NO_EVICT, false);
    stats.set(ClientFlag.NO_TOUCH, false);
    silent = false;
    skipped = 0;
    endTransaction();
    stateChanges.reset();
  }

  private GuardedRouter forCommands(GuardedRouter guard) {
    return guard.allDatabases().ofCheckedCommands().reportingTo(this::ranSlowly);
  }

  private synchronized void ranSlowly(SlowExecution step) {
    if (slowSteps.isEmpty()) {
      slowSteps = new ArrayList<>(List.of(step));
    } else {
      slowSteps.add(step);
    }
  }

  /** Returns and forgets the slow steps of a batch that has all its outcomes. */
  public List<SlowExecution> takeSlowSteps() {
    if (slowSteps.isEmpty()) {
      return List.of();
    }
    synchronized (this) {
      List<SlowExecution> taken = slowSteps;
      slowSteps = List.of();
      return taken;
    }
  }

  public ConnectionMemory memory() {
    return memory;
  }

  /** The heap of the state that its commands have left, in a cluster of that many nodes. */
  public long stateBytes(int nodes) {
    Tracker tracking = tracker;
    return (long) name.length()
        + stats.library().length()
        + stats.libraryVersion().length()
        + channels.bytes(nodes)
        + watched.weight()
        + (tracking == null ? 0 : tracking.prefixBytes());
  }

  public long id() {
    return id;
  }

  public String address() {
    return address;
  }

  public String local() {
    return local;
  }

  public String name() {
    return name;
  }

  public void setName(String chosen) {
    name = chosen;
  }

  public ClientStats stats() {
    return stats;
  }

  /** The version of the protocol, 2 or 3. */
  public int version() {
    return version;
  }

  public void setVersion(int chosen) {
    version = chosen;
  }

  /** Whether it is memdi's Java client, which has sent {@code MEMDI HELLO}. */
  public boolean isJavaClient() {
    return javaProtocol != 0;
  }

  /** Whether its library scans all nodes of a cluster, and so finds the keys of replicas again. */
  public boolean scansReplicas() {
    return stats.library().startsWith("jedis");
  }

  public long javaProtocol() {
    return javaProtocol;
  }

  public void setJavaProtocol(long chosen) {
    javaProtocol = chosen;
  }

  public CommandBatch.Options options() {
    int first = router.keyspace().first();
    RequestDefaults defaults = defaults();
    Tracker tracking = tracker;
    boolean tracks = tracking != null; // a stale value might be older than its invalidation
    return new CommandBatch.Options(
        ack == null ? defaults.ack() : ack,
        tracks ? Consistency.LINEARIZABLE : read == null ? defaults.read() : read,
        shard -> !tracks && readsLocally.test(first + shard),
        defaults.timeout(),
        this::closeIfGone,
        tracking != null && tracking.has(Tracker.Option.NOLOOP));
  }

  /**
   * Is called while a pause or a long wait holds a command of this client, which then counts as
   * blocked. As in Redis, a paused client that has closed its output gets no replies. The
   * connection closes, so that its later commands do not run without the dropped one. Thread-safe.
   */
  public boolean closeIfGone() {
    stats.setPaused(true);
    boolean gone = stats.connection().isInputClosed() || !stats.connection().channel().isActive();
    if (gone) {
      close.run();
    }
    return gone;
  }

  /** Whether it may read this node's replica of a shard. */
  public boolean readsLocally(int shard) {
    return readsLocally.test(shard);
  }

  /** Whether all its reads are linearizable. */
  public boolean readsAtLeaders() {
    return tracker != null
        || (read() == Consistency.LINEARIZABLE && !stats.is(ClientFlag.READ_ONLY));
  }

  public void readLocally(IntPredicate shards) {
    readsLocally = shards;
    stats.set(ClientFlag.READ_ONLY, true);
  }

  public void readAtLeaders() {
    readsLocally = _ -> false;
    stats.set(ClientFlag.READ_ONLY, false);
  }

  /** The node as this client's user may use it. */
  public GuardedNode node() {
    return node;
  }

  /** Changes the client's user. The settings of the connection stay. */
  public void authenticate(Caller caller) {
    node = anonymous.of(caller);
    router = router.of(caller); // also if its keyspace was dropped
  }

  /** The router of the selected keyspace. */
  public GuardedRouter router() {
    return router;
  }

  /** Selects another keyspace, with its default ack and consistency. */
  public void selectKeyspace(GuardedRouter other) {
    router = forCommands(other);
    ack = null;
    read = null;
  }

  public int database() {
    return database;
  }

  public void selectDatabase(int chosen) {
    database = chosen;
  }

  private RequestDefaults defaults() {
    return settings.requests(router.keyspace());
  }

  public Ack ack() {
    return ack == null ? defaults().ack() : ack;
  }

  public void setAck(Ack chosen) {
    ack = chosen;
  }

  public Consistency read() {
    return read == null ? defaults().read() : read;
  }

  public void setRead(Consistency chosen) {
    read = chosen;
  }

  /** Turns replies off or on, from the reply to the current command on. */
  public void silence(boolean on) {
    silent = on;
    skipped = 0;
  }

  /** Leaves out the replies to the current command and to the next one. */
  public void skipNext() {
    skipped = 2;
  }

  /** Whether {@code CLIENT REPLY} leaves out none of the next replies. */
  public boolean wantsReplies() {
    return !silent && skipped == 0;
  }

  /** Whether to send the next reply; must be called exactly once per reply. */
  public boolean wantsNextReply() {
    boolean wants = wantsReplies();
    skipped = Math.max(0, skipped - 1);
    return wants;
  }

  /** What pays for the searches of the current batch. */
  public SearchClaim searches(MemoryAccount account) {
    SearchClaim claim = Objects.requireNonNullElseGet(searches, () -> new SearchClaim(account));
    searches = claim;
    return claim;
  }

  /** The batch has its replies. */
  public void endSearches() {
    SearchClaim claim = searches;
    if (claim != null) {
      searches = null;
      claim.close();
    }
  }

  public Optional<Transaction> transaction() {
    return transaction;
  }

  public void beginTransaction() {
    transaction = Optional.of(new Transaction());
  }

  /** Also forgets the watched keys. */
  public void endTransaction() {
    transaction = Optional.empty();
    unwatch();
  }

  public StateChanges stateChanges() {
    return stateChanges;
  }

  public WatchedKeys watched() {
    return watched;
  }

  public void unwatch() {
    watched = new WatchedKeys();
  }

  public ClientChannels channels() {
    return channels;
  }

  /** Whether the client has any subscription. */
  public boolean isSubscribed() {
    return !channels.isEmpty();
  }

  /** Sends a message, which is written on the connection's thread. Thread-safe. */
  public void push(Reply message) {
    thread.execute(() -> pushOnThread(message));
  }

  /** Runs tasks on the connection's thread. */
  public Executor thread() {
    return thread;
  }

  void pushOnThread(Reply message) {
    pushes.accept(message);
  }

  /** Null unless {@code CLIENT TRACKING} is on. */
  public @Nullable Tracker tracker() {
    return tracker;
  }

  void setTracker(@Nullable Tracker chosen) {
    tracker = chosen;
  }

  /** Sets how {@link Clients#awaitPeers} holds back this client's output. */
  public void holdOutputWith(Runnable hold) {
    holdOutput = hold;
  }

  void holdOutput() {
    holdOutput.run();
  }

  public PushedAnswers answers() {
    return answers;
  }

  /** Closes the connection after the pending replies. */
  public void closeSoon() {
    stats.set(ClientFlag.ENDS, true);
  }

  public boolean isClosing() {
    return stats.is(ClientFlag.ENDS);
  }

  /**
   * Ends its blocking command, and with it the connection, unless that has a reply. Thread-safe.
   */
  public void cancelBlocking() {
    stats.blocking().ifPresent(BlockingCall::cancel);
  }

  /** Closes the connection, and drops the commands that have not started. Thread-safe. */
  public void close() {
    cancelBlocking();
    close.run();
  }
}
