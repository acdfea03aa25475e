package dev.memdi.edge.resp.command.memdi;

import dev.memdi.api.Changes;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.SizeEstimate;
import dev.memdi.client.protocol.ChangesAnswer;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ChangesRequest;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.NumberedRequest;
import dev.memdi.client.protocol.QuorumReadAnswer;
import dev.memdi.client.protocol.QuorumReadRequest;
import dev.memdi.client.protocol.UnknownSession;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.PushedAnswers;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.QuorumRead;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.statistics.RequestTally;
import java.util.List;
import java.util.Optional;

/**
 * Executes the messages in one {@code MEMDI DO} of a Java client, and pushes their answers.
 *
 * @param messageBytes the average size of these messages
 */
record MessageExecutor(Client client, RespBackend backend, long messageBytes, RequestTally tally) {
  /** The memory of a started request, besides its own bytes. */
  private static final int OVERHEAD = 64;

  /** The memory of a poll for changes until it has an answer. */
  private static final int OPEN_POLL = 512;

  /** A larger answer takes too long to encode on an event loop. */
  private static final int MAX_ON_LOOP = 4 << 20;

  void execute(ClientMessage message) {
    answers().owe();
    if (message instanceof NumberedRequest && !backend.sessions().seals().isKnown()) {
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
    return client.node().acceptsSession(request.ticket(), backend.sessions(), backend.clock());
  }

  private void submit(ClientRequest message, GuardedRouter router) {
    RequestCheck check = new RequestCheck(backend.settings().limits());
    Operation operation;
    try {
      operation =
          RequestCheck.rebuilt(message.request().operation(), backend.clock().epochMillis());
    } catch (CommandException e) {
      refuse(message, e.refusal());
      return;
    }
    Optional<Refusal> refusal =
        check.refuse(operation).or(() -> FeatureCheck.ofCluster(router, operation));
    if (refusal.isPresent()) {
      refuse(message, refusal.get());
      return;
    }
    Request asked = message.request();
    boolean reads = operation instanceof Operation.Read;
    boolean mayBeLarge =
        reads || operation instanceof Operation.Steps || operation instanceof Operation.Append;
    Request request =
        check.fitted(
            reads // then without the number of a write
                ? new Request(operation, asked.ack(), asked.consistency(), asked.timeout())
                    .with(asked.patience())
                : asked.of(operation));
    answers()
        .requests()
        .add(() -> {
          long reserved = answers().begin(OVERHEAD + messageBytes, mayBeLarge);
          router.submit(
              request,
              outcome -> {
                tally.answered(operation, outcome);
                NodeAnswer answer =
                    new ClientAnswer(message.sequence(), isMoved(message, router), outcome);
                long size = mayBeLarge ? SizeEstimate.of(outcome) : 0;
                if (size > MAX_ON_LOOP) {
                  answers().endOn(backend.worker(), reserved, size, answer);
                } else {
                  answers().end(reserved, mayBeLarge, answer);
                }
              });
        });
  }

  private void readQuorum(QuorumReadRequest message, GuardedRouter router) {
    Optional<Refusal> refusal =
        router
            .keyspace()
            .refuseLeadersWork("a quorum read")
            .or(() -> router.refuseRead(message.key()));
    if (refusal.isPresent()) {
      refuse(message, refusal.get());
      return;
    }
    QuorumRead read = new QuorumRead(message.key(), message.all(), message.timeout());
    answers()
        .requests()
        .add(() -> {
          long reserved = answers().begin(OVERHEAD + message.key().bytes().length(), true);
          backend
              .topology()
              .readQuorum(
                  read,
                  router,
                  replicas -> {
                    NodeAnswer answer =
                        new QuorumReadAnswer(
                            message.sequence(), isMoved(message, router), replicas);
                    answers().end(reserved, true, answer);
                  });
        });
  }

  private void pollChanges(ChangesRequest message, GuardedRouter router) {
    ChangesQuestion poll = message.question();
    int number = router.keyspace().first() + poll.shard();
    Optional<Refusal> refusal = check(poll, router);
    if (refusal.isPresent()) {
      refuse(message, refusal.get());
      return;
    }
    answers()
        .requests()
        .add(() -> {
          long reserved = answers().begin(OPEN_POLL + poll.prefix().length(), false);
          answers().waive();
          router.changes(
              poll.shard(),
              poll.prefix(),
              poll.from(),
              changes -> {
                Changes sent =
                    answers().hasCapacity()
                        ? poll.answer(changes, client.knowsEvictions())
                        : noneYet(poll);
                NodeAnswer answer =
                    new ChangesAnswer(
                        message.sequence(), isMoved(message, router), sent.ofShard(number));
                answers().owe();
                answers().end(reserved, false, answer);
              });
        });
  }

  private Optional<Refusal> check(ChangesQuestion poll, GuardedRouter router) {
    Keyspace keyspace = router.keyspace();
    boolean isOther =
        poll.number() != ChangesQuestion.UNKNOWN
            && poll.number() != keyspace.first() + poll.shard();
    if (isOther || poll.shard() >= keyspace.shards()) {
      return Optional.of(Refusal.Invalid.otherKeyspace(keyspace.name(), keyspace.shards()));
    }
    int longest = backend.settings().limits().key();
    int length = poll.prefix().length();
    return length > longest
        ? Optional.of(new Refusal.TooLarge("the prefix", length, longest))
        : router.refuseAll(poll.prefix());
  }

  /** An empty answer for a client that is behind with reading. It then polls again. */
  private static Changes noneYet(ChangesQuestion poll) {
    return new Changes(poll.shard(), poll.from(), poll.from(), false, List.of());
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
      answers().requests().add(() -> answerAtOnce(answer));
    }
  }

  private void answerAtOnce(NodeAnswer answer) {
    answers().end(answers().begin(0, false), false, answer);
  }

  /** Whether another node leads the shard of a message. */
  private boolean isMoved(ClientMessage message, GuardedRouter router) {
    Keyspace keyspace = router.keyspace();
    int shard = message.shard();
    return shard >= 0
        && shard < keyspace.shards()
        && backend.redirection().canMove(keyspace.first() + shard);
  }

  private PushedAnswers answers() {
    return client.answers();
  }
}
