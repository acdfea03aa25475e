package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The elements that a pop has taken from a list or a sorted set, as the command that returns them.
 *
 * <p>A pop with a <i>ticket</i> stays in its shard until that ticket is confirmed. The seed of a
 * pop tells how its edge follows it: 0 not at all, an odd number as that ticket, and any other
 * without a ticket. Below the level of {@link Feature#RETURN_DEADLINES}, only a pop with a ticket
 * is marked, by the level of {@link Feature#REDELIVERY}. A push with that level is a return, and
 * needs no free memory.
 *
 * @param push its seed is the pop's ticket, or {@link #NO_TICKET}
 * @param deadline the shard time at which the key was to expire, or {@link #NO_DEADLINE}
 */
public record Popped(CommandCall push, long deadline) {
  public static final long NO_TICKET = 0;
  public static final long NO_DEADLINE = Long.MAX_VALUE;

  private static final long FOLLOWED = 2;
  private static final int MARKED = Feature.REDELIVERY.level();

  /** The name of a return with a deadline. No client can send it, since it is no command. */
  private static final Bytes UNTIL = Bytes.utf8("memdi:return");

  private static final List<String> POPS =
      List.of(
          "lpop rpop blpop brpop lmpop blmpop zpopmin zpopmax bzpopmin bzpopmax zmpop bzmpop"
              .split(" "));

  private static final List<Integer> FIRST_KEY = List.of(1);
  private static final Bytes LPUSH = Bytes.utf8("lpush");
  private static final Bytes RPUSH = Bytes.utf8("rpush");
  private static final Bytes ZADD = Bytes.utf8("zadd");
  private static final Bytes NX = Bytes.utf8("nx");

  /** Whether a step is a pop. A move is none, since its element stays in a list. */
  public static boolean isPop(Step step) {
    return nameOfPop(step) != null;
  }

  public static boolean isPop(Bytes name) {
    return nameOfPop(name) != null;
  }

  /** The name in lower case; null for other steps. */
  private static @Nullable String nameOfPop(Step step) {
    return step instanceof Step.Call call && call.writes()
        ? nameOfPop(call.call().words().getFirst())
        : null;
  }

  private static @Nullable String nameOfPop(Bytes name) {
    for (int i = containsPop(name) ? 0 : POPS.size(); i < POPS.size(); i++) {
      if (Arguments.is(name, POPS.get(i))) {
        return POPS.get(i);
      }
    }
    return null;
  }

  /** Rules out most commands at once. */
  private static boolean containsPop(Bytes name) {
    for (int at = 1; at <= 3 && at + 2 < name.length(); at++) {
      if ((name.at(at) | ' ') == 'p' && (name.at(at + 1) | ' ') == 'o') {
        return true;
      }
    }
    return false;
  }

  /** Gives a pop a ticket, which is made from a random number. */
  public static Step.Call withTicket(Step.Call pop, long random) {
    int level = knowsDeadlines(pop.call()) ? pop.call().level() : MARKED;
    return new Step.Call(with(pop.call(), random | 1, level), true);
  }

  /** Marks a pop whose elements only its own node may return. */
  public static Step.Call withoutTicket(Step.Call pop) {
    return new Step.Call(with(pop.call(), FOLLOWED, pop.call().level()), true);
  }

  private static boolean knowsDeadlines(CommandCall call) {
    return Feature.RETURN_DEADLINES.isIn(call.level());
  }

  public static boolean hasTicket(Step step) {
    return step instanceof Step.Call call && isSeedATicket(call.call()) && isPop(step);
  }

  private static boolean isSeedATicket(CommandCall pop) {
    return pop.level() == MARKED || (knowsDeadlines(pop) && (pop.seed() & 1) == 1);
  }

  /** Whether a step is a pop whose edge expects a reply {@link #withDeadline}, if there is one. */
  public static boolean wantsDeadline(Step.Call step) {
    return knowsDeadlines(step.call()) && step.call().seed() != 0 && isPop(step);
  }

  /** Adds the key's deadline to the reply of a pop, which is never a map itself. */
  public static ReplyValue withDeadline(ReplyValue reply, long deadline) {
    return ReplyValue.map(List.of(ReplyValue.integer(deadline), reply));
  }

  /** The reply of a pop as its client gets it. */
  public static ReplyValue withoutDeadline(ReplyValue reply) {
    return reply instanceof ReplyValue.Aggregate(var shape, var items)
            && shape == ReplyValue.Shape.MAP
        ? items.getLast()
        : reply;
  }

  /** Whether a call returns elements. */
  public static boolean isReturn(CommandCall call) {
    return call.level() == MARKED
        ? List.of(LPUSH, RPUSH, ZADD).contains(call.words().getFirst())
        : isReturnWithDeadline(call);
  }

  public static boolean isReturnWithDeadline(CommandCall call) {
    return knowsDeadlines(call) && call.words().getFirst().equals(UNTIL);
  }

  /** Reads the call of a {@link #step}. */
  public static Popped ofReturn(CommandCall call) {
    if (!isReturnWithDeadline(call)) {
      return new Popped(call, NO_DEADLINE);
    }
    List<Bytes> push = call.words().subList(2, call.words().size());
    return new Popped(
        new CommandCall(push, FIRST_KEY, call.database(), call.epochMillis(), call.seed(), MARKED),
        Long.parseLong(call.words().get(1).utf8()));
  }

  /** The steps of an operation, also of one for a coordinator; empty if it has none. */
  public static List<Step> stepsOf(Operation operation) {
    return operation instanceof Operation.Steps steps
        ? steps.steps()
        : operation instanceof Operation.Exec exec ? exec.steps().steps() : List.of();
  }

  /** The elements that the pops with tickets have taken, in the order of the steps. */
  public static List<Popped> withTickets(List<Step> steps, Outcome outcome) {
    for (int i = 0; i < steps.size(); i++) {
      if (hasTicket(steps.get(i))) {
        List<Popped> all = all(steps, outcome);
        all.removeIf(it -> it.ticket() == NO_TICKET);
        return all;
      }
    }
    return List.of();
  }

  /** The elements that the pops have taken, in the order of the steps. */
  public static List<Popped> all(List<Step> steps, Outcome outcome) {
    List<Popped> all = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      Popped popped = of(steps.get(i), i, outcome);
      if (popped != null) {
        all.add(popped);
      }
    }
    return all;
  }

  /** Like {@link #of(Step, Outcome)}, for the step at that position of a write. */
  public static @Nullable Popped of(Step step, int position, Outcome ofWrite) {
    return ofWrite instanceof Outcome.Done(Result.Many(List<Result> results), _)
            && position < results.size() // a withdrawn write has none
        ? of(step, results.get(position))
        : null;
  }

  /** Null unless the step is a pop that has taken something. */
  public static @Nullable Popped of(Step step, @Nullable Outcome outcome) {
    return outcome instanceof Outcome.Done done ? of(step, done.result()) : null;
  }

  private static @Nullable Popped of(Step step, Result result) {
    String name = nameOfPop(step);
    if (name == null || !(result instanceof Result.Replied(ReplyValue reply))) {
      return null;
    }
    List<Bytes> words = new ArrayList<>(4); // last first, which puts a score before its member
    addTexts(reply, words);
    if (words.isEmpty()) {
      return null;
    }
    CommandCall pop = ((Step.Call) step).call();
    boolean namesEnd = name.endsWith("mpop");
    Bytes key = namesEnd || name.startsWith("b") ? words.removeFirst() : pop.words().get(1);
    if (name.indexOf('z') >= 0) {
      Collections.addAll(words, NX, key, ZADD); // a member that was added again keeps its new score
    } else {
      boolean left =
          namesEnd
              ? Arguments.is(pop.words().get(pop.keyPositions().getLast() + 1), "left")
              : name.endsWith("lpop");
      words.add(key);
      words.add(left ? LPUSH : RPUSH);
    }
    Collections.reverse(words);
    long ticket = isSeedATicket(pop) ? pop.seed() : NO_TICKET;
    return new Popped(
        new CommandCall(words, FIRST_KEY, pop.database(), pop.epochMillis(), ticket, MARKED),
        reply instanceof ReplyValue.Aggregate all
                && all.items().getFirst() instanceof ReplyValue.Int(long deadline)
            ? deadline
            : NO_DEADLINE);
  }

  private static void addTexts(ReplyValue reply, List<Bytes> texts) {
    switch (reply) {
      case ReplyValue.Bulk(Bytes bytes) -> texts.add(bytes);
      case ReplyValue.Real(Bytes score) -> texts.add(score);
      case ReplyValue.Aggregate all -> all.items().forEach(item -> addTexts(item, texts));
      default -> {}
    }
  }

  private static CommandCall with(CommandCall call, long seed, int level) {
    return new CommandCall(
        call.words(),
        call.keyPositions(),
        call.database(),
        call.epochMillis(),
        seed,
        level,
        call.touches());
  }

  public long ticket() {
    return push.seed();
  }

  public Key key() {
    return push.key(1);
  }

  /** The number of elements. */
  public int size() {
    int arguments = push.words().size();
    return push.words().getFirst().equals(ZADD) ? (arguments - 3) / 2 : arguments - 2;
  }

  /** The step that returns the elements. */
  public Step.Call step() {
    if (deadline == NO_DEADLINE) {
      return new Step.Call(with(push, ticket(), MARKED), true);
    }
    List<Bytes> words = new ArrayList<>(List.of(UNTIL, Bytes.utf8(Long.toString(deadline))));
    words.addAll(push.words());
    int level = Feature.RETURN_DEADLINES.level();
    return new Step.Call(
        new CommandCall(words, List.of(3), push.database(), push.epochMillis(), ticket(), level),
        true);
  }
}
