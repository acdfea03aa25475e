package dev.memdi.routing;

import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.Popped;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.routing.BlockingCall.KeyShards;
import dev.memdi.routing.ShardSession.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link ShardSession} that serves consumers of queues. It connects their blocking
 * calls, the polls of their keys, and the tickets and returns of their pops.
 */
public final class BlockedClients {
  /** The messages that the session passes on. */
  public sealed interface Event extends ShardSession.OfConsumers {}

  /** See {@link Router#block}. */
  record Block(BlockingCall call) implements Event {}

  /** Reports that a call was cancelled or has timed out. */
  record EndWait(BlockingCall call) implements Event {}

  /**
   * The sessions of the keyspace's shards, in order, which return popped elements to their keys.
   *
   * @param returned counts these elements
   */
  public record Siblings(List<ActorRef<Command>> sessions, LongAdder returned) implements Event {}

  /** The leader on this node has pops that their nodes have neither confirmed nor renewed. */
  public record Overdue(List<Popped> pops) implements Event {}

  /**
   * The keyspace has several generations, which this router reaches.
   *
   * @param follow tells the router the successor that a retired shard has named
   */
  public record Resharding(Router router, Consumer<ShardGeneration> follow) implements Event {}

  /**
   * The successor of this shard serves.
   *
   * @param keepsWrites false only in tests: see {@code UNANSWERED_WRITES_STAY}
   */
  public record Retired(Refusal retirement, boolean keepsWrites) implements Event {}

  record Drain(Runnable then) implements Event {}

  /** See {@link Router#report}. */
  public record Reported(List<Popped> pops, Delivery delivery) implements Event {}

  /** The session of shard 0 has a call that waits for a key of this shard. */
  private record PollKey(Key key, long from, ActorRef<Changes> replyTo) implements Event {}

  private record EndPoll(Key key) implements Event {}

  private record KeysChanged(Changes changes) implements Event {}

  private record Due(Runnable task) implements Event {}

  /** How often a session with waiting calls makes sure that it knows the leader. */
  private static final Duration LEADER_CHECK = Duration.ofSeconds(1);

  private static final int CHECKS_PER_POLL = 5;
  private static final Duration DRAIN_CHECK = Duration.ofMillis(10);

  private final ShardSession session;
  private final SessionCore core;
  private final LeaderSearch search;
  private final TimerScheduler<Command> timers;
  private final ActorRef<Command> self;
  private final ActorRef<Changes> changesTo;
  private final KeyPolls polls = new KeyPolls();
  private final KeyPolls pollsOfFirstShard = new KeyPolls();
  private final WaitingCalls calls;
  private final PopReturns returns;
  private final PopTickets tickets;
  private Siblings siblings;
  private @Nullable Resharding resharding; // null until the keyspace has had several generations
  private long checks;

  BlockedClients(
      ShardSession session,
      ActorContext<Command> context,
      SessionCore core,
      LeaderSearch search,
      TimerScheduler<Command> timers,
      Clock clock,
      LongAdder waiting) {
    this.session = session;
    this.core = core;
    this.search = search;
    this.timers = timers;
    this.self = context.getSelf();
    this.changesTo = context.messageAdapter(Changes.class, KeysChanged::new);
    CallsHost host = new CallsHost();
    this.calls = new WaitingCalls(host, core, clock, waiting);
    this.returns = new PopReturns(host);
    this.tickets = new PopTickets(host, clock);
    this.siblings = new Siblings(List.of(self), new LongAdder());
    core.onPops(tickets::add, late -> reportToAll(late, Delivery.FAILED));
  }

  WaitingCalls calls() {
    return calls;
  }

  void on(Event event) {
    switch (event) {
      case Block block -> calls.add(block.call());
      case EndWait end -> calls.end(end.call());
      case PollKey poll -> {
        pollsOfFirstShard.add(poll.key(), poll.from(), poll.replyTo());
        session.flushSoon();
      }
      case EndPoll end -> pollsOfFirstShard.remove(end.key());
      case KeysChanged(Changes changes) ->
          changes.events().forEach(it -> calls.changed(it.key(), it.revision().index()));
      case Siblings all -> {
        siblings = all;
        if (all.sessions().size() > 1 && all.sessions().getFirst().equals(self)) {
          core.scripted().coordinatorSpansShards();
        }
      }
      case Reported reported -> reported(reported.pops(), reported.delivery());
      case Overdue(List<Popped> pops) ->
          reportToAll(pops.stream().filter(tickets::add).toList(), Delivery.FAILED);
      case Resharding known -> resharding = known;
      case Retired(Refusal retirement, boolean keepsWrites) -> {
        retire(retirement);
        core.requests()
            .remove(it -> !keepsWrites && it.size() != SessionWindow.Size.COORDINATION)
            .forEach(it -> core.requests().refuse(it, retirement));
      }
      case Drain drain -> drain(drain);
      case Due due -> due.task().run();
    }
  }

  /** Passes calls and returns on to the successor, as soon as they have no write in flight. */
  void retire(Refusal retirement) {
    calls.retire(retirement);
    returns.retire(pops -> reportToAll(pops, Delivery.FAILED));
  }

  private void reportToAll(List<Popped> pops, Delivery delivery) {
    if (resharding == null) {
      report(siblings.sessions(), pops, delivery);
    } else {
      resharding.router().report(pops, delivery);
    }
  }

  /**
   * Passes pops on to the sessions of their keys. The ticket of a pop that a coordinator has run
   * may be in shard 0 instead.
   */
  static void report(List<ActorRef<Command>> sessions, List<Popped> pops, Delivery delivery) {
    Map<Integer, List<Popped>> byShard = new TreeMap<>();
    for (Popped popped : pops) {
      int shard = HashSlot.shardOf(popped.key(), sessions.size());
      boolean fails = delivery == Delivery.FAILED;
      if (fails || popped.ticket() != Popped.NO_TICKET) {
        byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(popped);
        if (!fails && shard != 0) {
          byShard.computeIfAbsent(0, _ -> new ArrayList<>()).add(popped);
        }
      }
    }
    byShard.forEach((shard, own) -> sessions.get(shard).tell(new Reported(own, delivery)));
  }

  private void reported(List<Popped> pops, Delivery delivery) {
    switch (delivery) {
      case SENT -> pops.forEach(popped -> tickets.sent(popped.ticket()));
      case RECEIVED -> tickets.received(pops, false);
      case RECEIVED_BY_BUSY_CLIENT -> tickets.received(pops, true);
      case FAILED -> returns.add(pops);
    }
  }

  /** Runs {@code then} when these sessions have confirmed or returned all pops. */
  public static void drain(List<ActorRef<Command>> sessions, Runnable then) {
    AtomicInteger left = new AtomicInteger(sessions.size() + 1);
    Runnable one =
        () -> {
          if (left.decrementAndGet() == 0) {
            then.run();
          }
        };
    sessions.forEach(session -> session.tell(new Drain(one)));
    one.run();
  }

  private void drain(Drain drain) {
    tickets.confirmSent();
    if (tickets.isEmpty()
        && returns.isEmpty()
        && core.requests().writes().stream().noneMatch(PendingOperation::mayHavePopped)) {
      drain.then().run();
    } else {
      timers.startSingleTimer(Drain.class, drain, DRAIN_CHECK);
    }
  }

  void sendPolls(ReplicaRefs refs) {
    if (!timers.isTimerActive(polls) && anyPolled().isPresent()) {
      timers.startSingleTimer(polls, new Due(this::checkPolls), LEADER_CHECK);
    }
    if (search.leader().isPresent()) {
      polls.send(search.leader().get(), refs);
      pollsOfFirstShard.send(search.leader().get(), refs);
    }
  }

  /** Periodically resends the polls. If no local replica knows the leader, a read discovers it. */
  private void checkPolls() {
    if (++checks % CHECKS_PER_POLL == 0) {
      resendPolls();
    }
    Optional<Key> key = anyPolled();
    if (key.isPresent() && search.leaderOfReplica().isEmpty()) {
      Operation probe = new Operation.Contains(key.get());
      session.submit(new Submission(Router.ownRequest(probe, LEADER_CHECK), _ -> {}));
    }
    session.sendWaiting();
  }

  private Optional<Key> anyPolled() {
    Optional<Key> own = polls.any();
    return own.isPresent() ? own : pollsOfFirstShard.any();
  }

  void resendPolls() {
    polls.resend();
    pollsOfFirstShard.resend();
  }

  /** The services of the session. */
  final class CallsHost implements PopReturns.Host {
    @Override
    public void write(Operation operation, Consumer<Outcome> whenDone) {
      Request request = Router.ownRequest(operation, SessionCore.FOREVER);
      Consumer<Outcome> follow =
          outcome -> {
            if (resharding != null) {
              Retirement.successorIn(outcome).ifPresent(resharding.follow());
            }
          };
      session.submit(
          new Submission(request, follow.andThen(whenDone)).with(Submission.Purpose.REDELIVERY));
    }

    @Override
    public void settled(Popped popped, boolean isBack) {
      siblings.returned().add(isBack ? popped.size() : 0);
      reportToAll(List.of(popped), Delivery.RECEIVED);
    }

    /** Asks for the next change of a key. {@code shards} is null for a key of this session. */
    public void poll(@Nullable KeyShards shards, Key key, long from) {
      if (shards == null || shards.sessionOf(key).equals(self)) {
        polls.add(key, from, changesTo);
      } else {
        shards.sessionOf(key).tell(new PollKey(key, from, changesTo));
      }
    }

    public void endPoll(@Nullable KeyShards shards, Key key) {
      if (shards == null || shards.sessionOf(key).equals(self)) {
        polls.remove(key);
      } else {
        shards.sessionOf(key).tell(new EndPoll(key));
      }
    }

    /**
     * Schedules a call of {@link WaitingCalls#advance}, after which the session sends its pending
     * requests.
     */
    public void flushSoon() {
      session.flushSoon();
    }

    public void sendWaiting() {
      session.sendWaiting();
    }

    /** Runs a task on the session's thread. It replaces an earlier one with that key. */
    @Override
    public void schedule(Object key, Duration delay, Runnable task) {
      timers.startSingleTimer(key, new Due(task), delay);
    }

    public void unschedule(Object key) {
      timers.cancel(key);
    }
  }
}
