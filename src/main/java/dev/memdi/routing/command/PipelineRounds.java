package dev.memdi.routing.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.command.DataCommand;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.Router;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Divides a {@link CommandBatch} into rounds, so that its commands take effect in order. A round is
 * one operation that takes effect at one moment, and it begins when the round before it is done.
 *
 * <ul>
 *   <li>Adjacent commands of one shard are a round, and so are adjacent reads of any shards.
 *   <li>If that takes many rounds with writes, a coordinator executes all of them as one.
 *   <li>If such a mixed round is refused, the rest goes shard by shard, and reads apart from
 *       writes. So each command gets its own outcome. A transaction counts as one command, and then
 *       goes alone.
 * </ul>
 */
final class PipelineRounds {
  /** A pseudo shard number: the round is one atomic operation over several shards. */
  static final int COORDINATOR = -1;

  /** A pseudo shard number: the round has one operation for each shard, in any order. */
  static final int EACH_SHARD = -2;

  /** Up to this many write rounds are cheaper than a coordinator, which also takes three. */
  private static final int MAX_WRITE_ROUNDS = 3;

  static final Outcome AFTER_UNKNOWN =
      new Outcome.Refused(
          new Refusal.Unavailable(
              "not executed, since an earlier write of the pipeline may still take effect"));

  /**
   * The commands up to {@code end}, exclusive.
   *
   * @param mixed whether some of them might succeed where the others are refused
   */
  record Round(int place, int end, boolean reads, boolean mixed) {}

  private final Router router;
  private final CommandBatch.Options options;
  private final PipelineOrder order;
  private int[] places = {}; // by command
  private boolean[] reads = {};
  private final BitSet alone = new BitSet(0);
  private final BitSet transactions = new BitSet(0);
  private int count;
  private boolean apart; // a mixed round was refused, or a shard did not answer
  private boolean unknown; // a write may still take effect
  private boolean mustProbe;
  private @Nullable Outcome @Nullable [] unavailable; // by shard, after the first such refusal
  private @Nullable Outcome ofCoordinator; // set once a coordinator was unavailable

  PipelineRounds(Router router, CommandBatch.Options options, PipelineOrder order) {
    this.router = router;
    this.options = options;
    this.order = order;
  }

  /** Adds the next command. */
  void add(List<Step> steps, boolean coordinated, boolean isTransaction) {
    if (count == places.length) {
      places = Arrays.copyOf(places, 16 + 2 * count);
      reads = Arrays.copyOf(reads, places.length);
    }
    int place = coordinated ? COORDINATOR : router.shardOf(CommandBatch.firstKey(steps.getFirst()));
    boolean onlyReads = !isTransaction && (!coordinated || CommandBatch.arePlainReads(steps));
    for (int i = 0; i < steps.size(); i++) {
      onlyReads &= CommandBatch.isRead(steps.get(i));
      if (steps.get(i) instanceof Step.Call call && concernsUseOfKey(call.call().words())) {
        alone.set(count);
      }
      if (i > 0 && place >= 0 && router.shardOf(CommandBatch.firstKey(steps.get(i))) != place) {
        place = EACH_SHARD;
      }
    }
    transactions.set(count, isTransaction);
    places[count] = place;
    reads[count++] = onlyReads;
  }

  /** Whether a command uses a key's LRU or LFU data, which a coordinator does not have. */
  private static boolean concernsUseOfKey(List<Bytes> arguments) {
    DataCommand command = DataCommands.of(arguments);
    return command.action() instanceof DataCommand.AsksLeader
        || (command.name().equals("restore")
            && arguments.stream()
                .skip(4)
                .anyMatch(argument -> argument.utf8().matches("(?i)idletime|freq")));
  }

  /** The round that begins with the command {@code first}, and ends at {@code max} or before. */
  Round next(int first, int max) {
    int nextAlone = alone.nextSetBit(first);
    int limit = nextAlone < 0 ? max : Math.clamp(nextAlone, first + 1, max);
    Round round = inTurn(first, limit);
    if (round.reads || round.end == limit || apart) {
      return round;
    }
    int writeRounds = 1;
    for (int at = round.end; at < limit && writeRounds <= MAX_WRITE_ROUNDS; ) {
      Round later = inTurn(at, limit);
      writeRounds += later.reads ? 0 : 1;
      at = later.end;
    }
    if (writeRounds <= MAX_WRITE_ROUNDS || !mayJoinWrites()) {
      return round;
    }
    int end = limit;
    while (reads[end - 1]) { // these need no locks
      end--;
    }
    return new Round(COORDINATOR, end, false, true);
  }

  /** A coordinator refuses writes that add data if any of their shards is full. */
  private boolean mayJoinWrites() {
    return !options.needsRevisions()
        && router.hasLeaders()
        && !router.isMemoryFull()
        && order.trustsCoordinator(router, options.timeout());
  }

  private Round inTurn(int first, int limit) {
    int place = places[first];
    int end = first + 1;
    boolean alike = true; // all read, or all write outside of transactions
    while (end < limit && places[end] == place && mayShare(first, end)) {
      alike &= areAlike(first, end++);
    }
    int endOfReads = first;
    while (endOfReads < limit && reads[endOfReads] && !apart) {
      endOfReads++;
    }
    if (endOfReads > end && acceptsStaleReads()) {
      return new Round(EACH_SHARD, endOfReads, true, false);
    }
    if (endOfReads > end && router.hasLeaders()) {
      return new Round(COORDINATOR, endOfReads, true, true);
    }
    boolean mixed = !alike || (place == COORDINATOR && end > first + 1);
    return new Round(place, end, alike && reads[first], mixed);
  }

  private boolean mayShare(int first, int other) {
    return apart ? places[first] >= 0 && areAlike(first, other) : places[first] != EACH_SHARD;
  }

  private boolean areAlike(int one, int other) {
    return reads[one] == reads[other] && !transactions.get(one) && !transactions.get(other);
  }

  private boolean acceptsStaleReads() {
    return IntStream.range(0, router.shards())
        .anyMatch(shard -> options.consistencyOf(shard) == Consistency.LOCAL);
  }

  /** Records a refused or unknown outcome. Returns whether the commands must be retried. */
  synchronized boolean failed(Round round, int place, Outcome outcome) {
    boolean silent =
        outcome instanceof Outcome.Refused(Refusal.Unavailable why)
            && why.kind() != RefusalKind.NEEDS_UPGRADE;
    boolean again = round.mixed && outcome instanceof Outcome.Refused;
    if (place == COORDINATOR && !round.reads && (silent || outcome instanceof Outcome.Unknown)) {
      order.coordinatorFailed();
    }
    if (silent) {
      if (unavailable == null) {
        unavailable = new Outcome[router.shards()];
        mustProbe = true;
      }
      if (place >= 0) {
        unavailable[place] = outcome;
      } else if (!again) {
        ofCoordinator = outcome;
      }
    }
    apart |= again || silent;
    return again;
  }

  /** A write of the last round has an unknown outcome. */
  void unknown() {
    unknown = true;
  }

  /** Whether {@link #probe} must come before the next round. */
  boolean mustProbe() {
    return mustProbe;
  }

  /** Probes all shards in parallel. Otherwise each unavailable shard would add a full timeout. */
  void probe(Runnable whenDone) {
    mustProbe = false;
    @Nullable Outcome[] found = Objects.requireNonNull(unavailable);
    Request nothing =
        options
            .request(new Operation.GetMany(List.of()), Consistency.LINEARIZABLE)
            .within(options.timeout().dividedBy(4));
    AtomicInteger missing = new AtomicInteger(found.length);
    for (int number = 0; number < found.length; number++) {
      int shard = number;
      router.submit(
          shard,
          nothing,
          outcome -> {
            if (outcome instanceof Outcome.Refused(Refusal.Unavailable _)) {
              found[shard] = outcome;
            }
            if (missing.decrementAndGet() == 0) {
              whenDone.run();
            }
          });
    }
  }

  /** The outcome of a round that must not be sent; null if it may be. */
  @Nullable Outcome refusal(Round round, List<Step> steps) {
    @Nullable Outcome[] known = unavailable;
    if (unknown || known == null) {
      return unknown ? AFTER_UNKNOWN : null;
    }
    if (round.place == COORDINATOR && ofCoordinator != null) {
      return ofCoordinator;
    }
    return steps.stream()
        .flatMap(step -> step.keys().stream())
        .map(router::shardOf)
        .filter(shard -> known[shard] != null)
        .findFirst()
        .map(shard -> known[shard])
        .orElse(null);
  }
}
