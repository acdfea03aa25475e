package dev.memdi.edge.resp.command.memdi;

import dev.memdi.admin.QuorumRead;
import dev.memdi.api.Changes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Copies;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.client.protocol.ChangesAnswer;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ChangesRequest;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.ContinuationAnswer;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.NumberedRequest;
import dev.memdi.client.protocol.QuorumReadAnswer;
import dev.memdi.client.protocol.QuorumReadRequest;
import dev.memdi.client.protocol.UnknownSession;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.PacedRequests;
import dev.memdi.edge.resp.client.PushedAnswers;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Submission;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.routing.watch.ChangePolls;
import dev.memdi.statistics.RequestTally;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Executes the messages in one {@code MEMDI DO} of a Java client, and pushes their answers.
 *
 * @param messageBytes the average size of these messages
 */
record MessageExecutor(Client client, RespBackend backend, long messageBytes, RequestTally tally) {
  /** The memory of a started request, besides its own bytes. */
  private static final int OVERHEAD = 256;

  /** The memory of a poll for changes until it has an answer. */
  private static final int OPEN_POLL = 512;

  /** A larger answer takes too long to encode on an event loop. */
  private static final int MAX_ON_LOOP = 4 << 20;

  /** Pops are missing, since a guard would make the workers of one queue take turns. */
  private static final Set<String> COPYING =
      Set.of("getdel", "getex", "getset", "hgetdel", "hgetex", "setrange", "sort");

  void execute(ClientMessage message) {
    answers().owe();
    if (message instanceof NumberedRequest && !backend.shared().sessions().seals().isKnown()) {
      refuse(message, ClusterLimits.NOT_JOINED);
      return;
    }
    if (message instanceof NumberedRequest numbered && !isInSession(numbered)) {
      answerAtOnce(new UnknownSession(message.sequence(), false));
      return;
    }
    Optional<GuardedRouter> router = client.node().router(message.keyspace());
    if (router.isEmpty()) {
      refuse(message, Refusal.Invalid.noKeyspace(message.keyspace()));
      return;
    }
    switch (message) {
      case ClientRequest request -> submit(request, router.get());
      case NumberedRequest numbered -> submit(numbered.asked(), router.get());
      case ChangesRequest poll -> pollChanges(poll, router.get());
      case QuorumReadRequest read -> readQuorum(read, router.get());
    }
  }

  private boolean isInSession(NumberedRequest request) {
    return client
        .node()
        .acceptsSession(request.ticket(), backend.shared().sessions(), backend.clock());
  }

  private void submit(ClientRequest message, GuardedRouter router) {
    RequestCheck check = new RequestCheck(backend.settings().limits());
    Operation operation;
    try {
      operation =
          RequestCheck.rebuilt(
              message.request().operation(), backend.clock().epochMillis(), router.level());
    } catch (CommandException e) {
      refuse(message, e.refusal());
      return;
    }
    Optional<Refusal> refusal = check.refuse(operation);
    if (refusal.isPresent()) {
      refuse(message, refusal.get());
      return;
    }
    Request asked = message.request();
    boolean reads = operation instanceof Operation.Read;
    Request request =
        check.fitted(
            reads // then without the number of a write
                ? new Request(operation, asked.ack(), asked.consistency(), asked.timeout())
                    .with(asked.patience())
                : asked.of(operation));
    Operation.Write write = operation instanceof Operation.Write it ? it : null;
    requests().add(OVERHEAD + messageBytes, write, () -> start(message, request, router));
  }

  private void start(ClientRequest message, Request request, GuardedRouter router) {
    Operation operation = request.operation();
    boolean mayBeLarge =
        operation instanceof Operation.Read
            || operation instanceof Operation.Steps
            || operation instanceof Operation.Append;
    boolean mayWait =
        operation instanceof Operation.Steps all
            && all.steps().stream().anyMatch(MessageExecutor::mayCopyData);
    List<Key> guarded = mayWait ? operation.keys() : List.of();
    long reserved = answers().begin(OVERHEAD + messageBytes, mayBeLarge);
    requests().guard(guarded);
    Consumer<Outcome> whenDone =
        outcome -> {
          requests().release(guarded);
          answers().countRequest(-(OVERHEAD + messageBytes));
          tally.answered(operation, outcome, router.hasLeaders());
          backend.statistics().node().sampling().offer(router, operation, outcome, tally);
          NodeAnswer answer =
              new ClientAnswer(message.sequence(), isMoved(message, router), readable(outcome));
          long size = mayBeLarge ? SizeEstimate.of(outcome) : 0;
          if (size > MAX_ON_LOOP) {
            answers().endOn(backend.worker(), reserved, size, answer);
          } else {
            answers().end(reserved, mayBeLarge, answer);
          }
        };
    router.submit(new Submission(request, whenDone).with(mayWait ? Pacing.WAIT : Pacing.ORDERED));
  }

  /** The outcome in a form that the client's version can read. */
  private Outcome readable(Outcome outcome) {
    return client.javaProtocol() <= ClusterMap.OLDEST_VERSION
            && outcome instanceof Outcome.Done(Result result, var assurance)
        ? new Outcome.Done(withoutPause(result), assurance)
        : outcome;
  }

  private static Result withoutPause(Result result) {
    return switch (result) {
      case Result.Replied(ReplyValue.Blocked blocked) -> new Result.Replied(blocked.retryAfter(0));
      case Result.Many(var all) when all.size() == 1 ->
          new Result.Many(List.of(withoutPause(all.getFirst())));
      default -> result;
    };
  }

  /** Whether a short step may return or store much more than it brings. */
  private static boolean mayCopyData(Step step) {
    if (!(step instanceof Step.Call(CommandCall call, _))) {
      return false;
    }
    String name = call.words().getFirst().utf8().toLowerCase(Locale.ROOT);
    return COPYING.contains(name) || (call.keyPositions().size() > 1 && !name.contains("pop"));
  }

  private void readQuorum(QuorumReadRequest message, GuardedRouter router) {
    Optional<Refusal> refusal =
        router
            .keyspace()
            .refuseLeadersWork("a quorum read")
            .or(() -> router.checks().refuseRead(message.key()));
    if (refusal.isPresent()) {
      refuse(message, refusal.get());
      return;
    }
    QuorumRead read = new QuorumRead(message.key(), message.all(), message.timeout());
    requests()
        .add(() -> {
          long reserved = answers().begin(OVERHEAD + message.key().bytes().length(), true);
          Consumer<Copies> whenRead =
              replicas -> {
                var answer =
                    new QuorumReadAnswer(message.sequence(), isMoved(message, router), replicas);
                answers().end(reserved, true, answer);
              };
          backend.topology().readQuorum(read, router, whenRead);
        });
  }

  private void pollChanges(ChangesRequest message, GuardedRouter router) {
    ChangesQuestion poll = message.question();
    Optional<Refusal> refusal = check(poll, router);
    if (refusal.isPresent()) {
      refuse(message, refusal.get());
      return;
    }
    requests()
        .add(() -> {
          long reserved = answers().begin(OPEN_POLL + poll.prefix().length(), false);
          answers().waive();
          startPoll(
              message,
              router,
              answer -> {
                answers().owe();
                answers().end(reserved, false, answer);
              });
        });
  }

  private void startPoll(
      ChangesRequest message, GuardedRouter router, Consumer<NodeAnswer> whenDone) {
    ChangesQuestion poll = message.question();
    Consumer<Changes> send =
        changes -> {
          // a client that is behind with reading gets an empty page, and polls again
          Changes sent =
              answers().hasCapacity()
                  ? poll.answer(changes)
                  : ChangePolls.nothing(changes.shard(), poll.from());
          whenDone.accept(new ChangesAnswer(message.sequence(), isMoved(message, router), sent));
        };
    if (poll.isOfKey()) {
      ChangePolls.pollKey(router, new Key(poll.prefix()), poll.from(), send);
    } else {
      ShardGeneration generation = poll.generation(router.initial());
      ChangePolls.ofPrefix(router, poll.prefix())
          .poll(
              generation,
              poll.shard(),
              poll.from(),
              changes -> send.accept(changes.ofShard(generation.first() + poll.shard())),
              next -> whenDone.accept(new ContinuationAnswer(message.sequence(), next)));
    }
  }

  private Optional<Refusal> check(ChangesQuestion poll, GuardedRouter router) {
    if (!poll.belongsTo(router.initial())) {
      return Optional.of(Refusal.Invalid.otherKeyspace(router.keyspace().name(), router.shards()));
    }
    int longest = backend.settings().limits().key();
    int length = poll.prefix().length();
    return length > longest
        ? Optional.of(RefusalKind.LARGE_PREFIX.tooLarge(length, longest))
        : router.checks().refuseAll(poll.prefix());
  }

  /**
   * The refusal of a request never waits for free memory: at its timeout, the client could not tell
   * that nothing was done.
   */
  private void refuse(ClientMessage message, Refusal refusal) {
    NodeAnswer answer = new ClientAnswer(message.sequence(), false, new Outcome.Refused(refusal));
    if (message instanceof ClientRequest || message instanceof NumberedRequest) {
      answerAtOnce(answer);
    } else {
      requests().add(() -> answerAtOnce(answer));
    }
  }

  private void answerAtOnce(NodeAnswer answer) {
    answers().end(answers().begin(0, false), false, answer);
  }

  /** Whether another node leads the shard of a message. */
  private boolean isMoved(ClientMessage message, GuardedRouter router) {
    Keyspace keyspace = router.keyspace();
    int shard = message.shard();
    if (shard >= 0 && keyspace.first() != router.initial().first()) {
      shard = servingShard(message, keyspace.shards());
    }
    return shard >= 0
        && shard < keyspace.shards()
        && backend.redirection().canMove(keyspace.first() + shard);
  }

  /** After a resharding, the client may have chosen its shard by the map of any generation. */
  private static int servingShard(ClientMessage message, int shards) {
    return switch (message) {
      case ClientRequest asked -> ClientRequest.shardOf(asked.request().operation(), shards);
      case QuorumReadRequest read -> HashSlot.shardOf(read.key(), shards);
      default -> message.shard();
    };
  }

  private PacedRequests requests() {
    return answers().requests();
  }

  private PushedAnswers answers() {
    return client.answers();
  }
}
