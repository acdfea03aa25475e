package dev.memdi.edge.resp.client;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.Grants;
import dev.memdi.access.Need;
import dev.memdi.access.Origin;
import dev.memdi.access.Prefixes;
import dev.memdi.access.SessionSeal;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.GuardedAdministration;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Consistency;
import dev.memdi.api.Database;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Status;
import dev.memdi.client.protocol.SessionTicket;
import dev.memdi.command.CommandException;
import dev.memdi.command.ReservedChannels;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.command.scan.Glob;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.GuardedRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client's access to this node: each method and router checks the permissions of its user.
 * Thread-safe.
 */
public final class GuardedNode {
  /** Clients send {@code INFO} when they connect, so a shard that is down must not delay it. */
  private static final Duration REMOTE_COUNT = Duration.ofMillis(500);

  private final UnguardedNode node;
  private final Caller caller;
  private final AuditLog audit;
  private final List<Consumer<AuditLog.Outcome>> audited = new ArrayList<>(); // in this batch
  private final Supplier<List<GuardedRouter>> routers;
  private final Supplier<List<GuardedRouter>> leaderless;
  private final ClusterAdministration administration;
  private volatile Permissions last;
  // a large message, since the channels last had buffer space
  private volatile boolean hasPublished;
  private volatile @Nullable Known known;

  /** The last session that was verified for the user. */
  private record Known(User user, SessionTicket ticket) {}

  /**
   * The permissions of a user that concern no keys.
   *
   * @param met a bit for each {@link Need}: each command asks, so a set would take too long
   */
  private record Permissions(User user, long met, Prefixes publish, Prefixes subscribe) {
    static Permissions of(User user) {
      long met = 0;
      for (Need need : Need.values()) {
        met |= need.isMetBy(user) ? bit(need) : 0;
      }
      Grants grants = user.grants();
      return new Permissions(
          user, met, grants.channels(Verb.PUBLISH), grants.channels(Verb.SUBSCRIBE));
    }

    @SuppressWarnings("EnumOrdinal") // only for the life of this object
    private static long bit(Need need) {
      return 1L << need.ordinal();
    }

    boolean meets(Need need) {
      return (met & bit(need)) != 0;
    }

    boolean allows(String command, Need need) {
      CommandPermissions commands = user.grants().commands();
      return (meets(need) || (commands.areStated() && isRuleEnough(command, need)))
          && commands.allow(command);
    }

    /**
     * As in Redis, a rule for a command is enough, and the guards check the keys and channels that
     * it names. But a user who may write no key does not change other users' functions either.
     */
    private static boolean isRuleEnough(String command, Need need) {
      return need != Need.WRITE
          && !CommandPermissions.ENVELOPES.contains(command); // allowed without any rule
    }
  }

  private GuardedNode(UnguardedNode node, Caller caller, AuditLog audit) {
    this.node = node;
    this.caller = caller;
    this.audit = audit;
    Function<Router, GuardedRouter> guard =
        router -> new GuardedRouter(router, caller, audit, node.limits());
    this.routers = node.routers().wrapped(guard);
    this.leaderless = node.routers().leaderlessWrapped(guard);
    this.administration =
        new GuardedAdministration(
            node.administration(),
            node.routers()::keyspaces,
            new Caller(caller.origin(), () -> ofCommands(caller.user())),
            audit,
            node.access()::afterRecheck);
    this.last = Permissions.of(caller.user());
  }

  /** A command that the user's rules allow may ask the cluster for all that it needs. */
  private static User ofCommands(User user) {
    return user.grants().commands().areStated()
        ? new User(user.name(), user.roles(), Grants.ALL)
        : user;
  }

  /** Creates the access of a client that has sent no secret. Its certificate may name a user. */
  public static GuardedNode anonymous(
      UnguardedNode node, Origin origin, Optional<String> certifiedUser) {
    return new GuardedNode(
        node, node.access().callerOf(origin, certifiedUser), node.access().audit());
  }

  /** Creates the access of a client that has authenticated at another edge. */
  public static GuardedNode authenticated(UnguardedNode node, Caller caller) {
    return new GuardedNode(node, caller, node.access().audit());
  }

  /** See {@link dev.memdi.access.Access#authenticateByDefault}. */
  GuardedNode authenticatedByDefault() {
    return of(node.access().authenticateByDefault(caller, Optional.empty()));
  }

  /** Returns the access of another caller to this node. */
  GuardedNode of(Caller other) {
    return new GuardedNode(node, other, audit);
  }

  /**
   * Returns the access of a user for {@code ACL DRYRUN}, whose denials only {@code denials} gets.
   */
  public GuardedNode forDryRun(User user, AuditLog denials) {
    return new GuardedNode(node, new Caller(caller.origin(), () -> user), denials);
  }

  /** The present permissions. The list of users may change at any time. */
  @SuppressWarnings("ReferenceEquality") // fast, and a needless change does no harm
  private Permissions permissions() {
    Permissions known = last;
    User user = caller.user();
    if (known.user() != user) {
      known = Permissions.of(user);
      last = known;
    }
    return known;
  }

  public User user() {
    return caller.user();
  }

  /** Creates a write session for this client, if its user can have one and the cluster is known. */
  public Optional<SessionTicket> offerSession(SessionNumbers numbers) {
    SessionSeal seal = user().seal();
    if (!seal.isUsable()) {
      return Optional.empty();
    }
    long session = numbers.next();
    return numbers.seals().forSeals().map(id -> new SessionTicket(session, seal.on(id, session)));
  }

  /**
   * Whether the client may write in this session: a node of this cluster has given it to a client
   * of the same user, and there are not too many.
   */
  @SuppressWarnings("ReferenceEquality") // fast, and a needless check does no harm
  public boolean acceptsSession(SessionTicket ticket, SessionNumbers numbers, Clock clock) {
    User user = user();
    Known last = known;
    if (last != null && last.user() == user && last.ticket().equals(ticket)) {
      return true;
    }
    boolean fits =
        numbers
                .seals()
                .forSeals()
                .filter(id -> user.seal().fits(id, ticket.session(), ticket.seal()))
                .isPresent()
            && numbers.admit(clock.nanos());
    if (fits) {
      known = new Known(user, ticket);
    }
    return fits;
  }

  public Caller caller() {
    return caller;
  }

  /** The number of shards of all keyspaces. */
  public int shards() {
    return node.routers().keyspaces().shards();
  }

  public Optional<GuardedRouter> router(String keyspace) {
    return Stream.concat(routers.get().stream(), leaderless.get().stream())
        .filter(router -> router.keyspace().name().equals(keyspace))
        .findFirst();
  }

  /**
   * The number of keys in each database of a keyspace with leaders, as any replicas have it. The
   * caller has checked {@link Need#STATUS}, which needs no permission to the keys.
   */
  public CompletableFuture<long[]> databaseSizes(
      Keyspace keyspace, List<Status.Replica> replicas, Duration timeout) {
    Operation.Read counts =
        new Operation.ReadEach(
            IntStream.range(0, Database.COUNT)
                .<Operation.Read>mapToObj(n -> new Operation.Count(Database.prefix(n)))
                .toList());
    CompletableFuture<long[]> sizes = CompletableFuture.completedFuture(new long[Database.COUNT]);
    Router router = node.routers().named(keyspace.name()).map(Router::pinned).orElse(null);
    for (int shard = 0; router != null && shard < router.shards(); shard++) {
      int number = router.keyspace().first() + shard;
      CompletableFuture<Outcome> read = new CompletableFuture<>();
      if (replicas.stream().anyMatch(own -> own.shard() == number && own.keys() > 0)) {
        router.readOwnReplica(shard, counts, timeout, read::complete);
      } else {
        Request ofAny = new Request(counts, keyspace.ack(), Consistency.LOCAL, REMOTE_COUNT);
        router.submit(shard, ofAny, read::complete);
      }
      sizes = sizes.thenCombine(read, GuardedNode::addCounts);
    }
    return sizes.thenCompose(found ->
        router == null || isServing(router)
            ? CompletableFuture.completedFuture(found)
            : databaseSizes(keyspace, replicas, timeout));
  }

  private boolean isServing(Router pinned) {
    return node.routers()
        .named(pinned.keyspace().name())
        .filter(now -> now.keyspace().first() == pinned.keyspace().first())
        .isPresent();
  }

  /** The number of loaded scripts in this node's replica of shard 0; needs {@link Need#STATUS}. */
  public CompletableFuture<Long> loadedScripts(
      Keyspace keyspace, List<Status.Replica> replicas, Duration timeout) {
    Router router = node.routers().named(keyspace.name()).orElse(null);
    if (router == null
        || keyspace.isLeaderless()
        || replicas.stream().noneMatch(one -> one.shard() == keyspace.first() && one.keys() > 0)) {
      return CompletableFuture.completedFuture(0L);
    }
    var size =
        new Operation.Elements(ScriptCommand.LOADED, CollectionType.HASH, new ElementQuery.Size());
    CompletableFuture<Outcome> read = new CompletableFuture<>();
    router.readOwnReplica(0, size, timeout, read::complete);
    return read.thenApply(outcome ->
        outcome instanceof Outcome.Done(Result.Counted(long fields), _) ? fields / 2 : 0L);
  }

  private static long[] addCounts(long[] sizes, Outcome ofReplica) {
    if (ofReplica instanceof Outcome.Done(Result.Many(List<Result> counts), _)) {
      Arrays.setAll(sizes, n -> sizes[n] + ((Result.Counted) counts.get(n)).keys());
    }
    return sizes;
  }

  public ClusterAdministration administration() {
    return administration;
  }

  public boolean mayRead(Keyspace keyspace, Key key) {
    return router(keyspace.name()).filter(router -> router.checks().reads(key)).isPresent();
  }

  public boolean meets(Need need) {
    return permissions().meets(need);
  }

  public boolean allows(String command, Need need) {
    return permissions().allows(command, need);
  }

  /** Throws {@link CommandException} unless the user has what a command needs. */
  public void check(String command, Need need) {
    if (!allows(command, need)) {
      throw denied(command, need);
    }
  }

  /** Returns what {@linkplain AuditLog#begin begins} a command in the name of the current user. */
  public Supplier<Consumer<AuditLog.Outcome>> auditOf(String command, String target) {
    Caller now = caller.asOfNow();
    return () -> {
      audited.add(audit.begin(now, command, target));
      return audited.getLast();
    };
  }

  /** Writes a line for a command that has no outcome yet. Thread-safe. */
  public void auditStart(String command, String target) {
    audit.record(caller, command, target, AuditLog.Outcome.STARTED);
  }

  /** The batch has ended, so each of its commands that has no outcome yet gets an unknown one. */
  public void endAudits() {
    audited.forEach(end -> end.accept(AuditLog.Outcome.UNKNOWN));
    audited.clear();
  }

  private CommandException denied(String command, Need need) {
    User user = user();
    if (user.isWaiting()) {
      return new CommandException(User.NOT_KNOWN_YET);
    }
    if (mustAuthenticate(user)) {
      return new CommandException("NOAUTH Authentication required.");
    }
    audit.record(caller, command, "", AuditLog.Outcome.DENIED);
    if (!user.grants().commands().allow(command)) {
      return new CommandException("NOPERM " + user.lacksCommand(command));
    }
    String name = command.replace('|', ' ').toUpperCase(Locale.ROOT);
    String grants =
        user.grants().list().stream().map(Object::toString).collect(Collectors.joining(", "));
    return new CommandException(
        Refusal.Invalid.denied(
            "%s may not use %s, which needs '%s'; it may %s"
                .formatted(
                    user.isAnonymous() ? "an unauthenticated client" : user.name(),
                    name,
                    need.name().toLowerCase(Locale.ROOT),
                    grants.isEmpty() ? "do nothing" : grants)));
  }

  /** The name is left out, since someone may have typed a password in its place. */
  public void recordFailedAuthentication() {
    audit.record(caller, "sign-in", "", AuditLog.Outcome.FAILED);
  }

  private static boolean mustAuthenticate(User user) {
    return user.isAnonymous() && user.grants().list().isEmpty();
  }

  /** Returns the number of receivers; see {@link dev.memdi.pubsub.Channels}. */
  public long publish(boolean sharded, Bytes channel, Bytes message) {
    checkPublish(channel);
    if (message.length() > Channels.SMALL) {
      hasPublished = true;
    }
    return node.channels().publish(sharded, channel, message);
  }

  /** The names that have a subscriber at any node. The caller hides those of other users. */
  public List<Bytes> subscribedNames(ChannelKind kind) {
    return node.channels().names(kind.names());
  }

  /** The number of subscribers of a name at all nodes. */
  public long subscribers(ChannelKind kind, Bytes name) {
    return node.channels().subscribers(kind.names(), name);
  }

  /** Whether too many messages wait for other nodes. */
  public boolean isCongested() {
    return node.channels().isCongested();
  }

  /** Whether the client must pause, since it publishes faster than other nodes receive. */
  public boolean publishesTooFast() {
    if (hasPublished) {
      hasPublished = isCongested();
    }
    return hasPublished;
  }

  /** Throws {@link CommandException} if the user may not publish on this channel. */
  public void checkPublish(Bytes channel) {
    ReservedChannels.checkPublish(channel);
    check(permissions().publish().contains(channel), Verb.PUBLISH, channel);
  }

  /**
   * Throws {@link CommandException} unless the user may subscribe to all channels that the name
   * matches.
   */
  public void checkSubscribe(ChannelKind kind, Bytes name) {
    Prefixes allowed = permissions().subscribe();
    check(
        kind == ChannelKind.PATTERN
            ? allowed.covers(Glob.of(name).prefix()) || allowed.patterns().contains(name)
            : allowed.contains(name),
        Verb.SUBSCRIBE,
        name);
  }

  private void check(boolean isAllowed, Verb verb, Bytes name) {
    if (!isAllowed) {
      Refusal refusal = user().denied(verb, name.utf8());
      audit.record(caller, verb.word(), name.utf8(), AuditLog.Outcome.DENIED);
      throw new CommandException(refusal);
    }
  }

  /** Whether the user may subscribe to no channel at all. */
  public boolean mayNotSubscribe() {
    return permissions().subscribe().isEmpty();
  }

  /** Whether the user may receive the messages of a channel. */
  public boolean mayReceive(Bytes channel) {
    return permissions().subscribe().contains(channel);
  }
}
