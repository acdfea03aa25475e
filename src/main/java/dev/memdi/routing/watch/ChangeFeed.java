package dev.memdi.routing.watch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.Router;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Polls all shards of a keyspace for one watch, and hands out their changes with resume tokens. It
 * asks for a shard's next page only when its owner calls {@link #ask} and no page of that shard is
 * waiting. So a slow client holds at most one page per shard in memory, and one large page; the
 * rest stays in the shards' histories. See also {@link #paidBy}. Not thread-safe.
 *
 * <p>A watch from the present first asks every shard for its current revision. Until then there is
 * no token to resume from, so there are no changes.
 *
 * <p>The feed follows reshardings as {@link ChangePolls} describes. A token does not record that a
 * shard has ended: a resumed watch finds that out again.
 */
public final class ChangeFeed {
  /** The next thing to send. A resume from its token continues exactly after it. */
  public sealed interface Item {}

  /**
   * All changes of one revision, so that a client sees a batch as a whole.
   *
   * @param shard the number of the shard in the cluster
   */
  public record Changed(int shard, long revision, List<Changes.Event> events, String token)
      implements Item {}

  /** The history lacks changes. */
  public record Missed(Changes.Gap gap, String token) implements Item {}

  /** The answer to a poll, on its way to the feed's thread. */
  public record Answer(WatchPositions asked, Runnable effect) {}

  private static final long EVENT_OVERHEAD = 128;

  /** Beyond this, further pages are dropped, and polled again later. */
  private static final long MAX_WAITING_BYTES = 1 << 20;

  private final ChangePolls polls;
  private final ShardGeneration initial;
  private final ReshardingRules rules;
  private final BitSet ended = new BitSet(); // retired shards whose last page was taken
  private final Deque<Integer> idle = new ArrayDeque<>();
  private final Deque<Changes> pages = new ArrayDeque<>();
  private @Nullable Reservation paid;
  private boolean isAwaited; // the owner has asked, and has taken nothing since
  private WatchPositions positions;
  private int gapsDue; // one for each shard, after the feed has lost its generation
  private String tokenBeforeGaps = "";
  private boolean gapTaken; // of the first page
  private int eventsTaken; // of the first page
  private boolean tokenTaken;
  private boolean hasMoved = true; // since the last token

  private ChangeFeed(
      ChangePolls polls, ShardGeneration initial, WatchPositions positions, ReshardingRules rules) {
    this.polls = polls;
    this.initial = initial;
    this.positions = positions;
    this.rules = rules;
    makeAllIdle();
  }

  private void makeAllIdle() {
    idle.clear();
    IntStream.range(0, positions.shards()).forEach(idle::add);
  }

  /**
   * Creates a feed; empty if {@code from} is not valid for the keyspace.
   *
   * @param from a resume token, {@code start}, or empty for the present
   */
  public static Optional<ChangeFeed> of(Router router, Bytes prefix, String from) {
    return of(router, prefix, from, ReshardingRules.ALL);
  }

  /** Creates a feed that may break rules, for tests. */
  public static Optional<ChangeFeed> of(
      Router router, Bytes prefix, String from, ReshardingRules rules) {
    ShardGeneration initial = router.initial();
    ShardGeneration serving = ShardGeneration.of(router.keyspace());
    Optional<WatchPositions> positions =
        switch (from) {
          case "" -> Optional.of(WatchPositions.present(serving));
          case "start" -> Optional.of(WatchPositions.start(serving));
          default -> WatchPositions.parse(from, initial);
        };
    ChangePolls polls = ChangePolls.ofPrefix(router, prefix);
    return positions.map(valid -> new ChangeFeed(polls, initial, valid, rules));
  }

  /**
   * Lets an account pay for the pages that arrive before the client wants them. Without memory,
   * they are dropped and polled again later. The owner must {@link #discard} the feed at its end.
   */
  public ChangeFeed paidBy(MemoryAccount account) {
    paid = account.reserve(Use.REPLIES);
    return this;
  }

  /**
   * Requests changes from the shards that have no open request and no waiting page.
   *
   * @param whenDone gets each answer on any thread, and must pass it to {@link #arrived} later
   */
  public void ask(Consumer<Answer> whenDone) {
    isAwaited = true;
    WatchPositions asked = positions;
    for (int left = !idle.isEmpty() && isFull() ? 0 : idle.size(); left > 0; left--) {
      int shard = idle.remove();
      if (positions.known() || positions.of(shard) == 0) {
        polls.poll(
            asked.generation(),
            shard,
            ended.get(shard) ? Continuation.END : asked.of(shard),
            page -> {
              Changes shown = page.ofValues();
              whenDone.accept(new Answer(asked, () -> add(shown)));
            },
            next -> whenDone.accept(new Answer(asked, () -> continueAt(next))));
      } else {
        idle.add(shard); // its changes would have no resume token yet
      }
    }
  }

  public void arrived(Answer answer) {
    if (answer.asked.equals(positions)) { // else the feed has left that generation
      answer.effect.run();
    }
  }

  private void continueAt(Continuation next) {
    if (next.isAtPresent() || gapsDue > 0) {
      tokenBeforeGaps = token().orElse(tokenBeforeGaps);
      gapsDue =
          tokenBeforeGaps.isEmpty() ? 0 : next.generation().shards(); // none before it has begun
    }
    positions =
        rules.follows(ReshardingRules.Rule.WATCHES_CONTINUE_AT_THE_OPENING)
            ? WatchPositions.at(next)
            : WatchPositions.present(next.generation());
    pages.clear();
    pay();
    ended.clear();
    gapTaken = false;
    eventsTaken = 0;
    hasMoved = true;
    makeAllIdle();
  }

  private void add(Changes page) {
    if (positions.of(page.shard()) == 0 || (!page.gap() && page.events().isEmpty())) {
      finish(page);
    } else if (isAwaited && pages.isEmpty()) {
      pages.add(page); // the owner passes it on, and the connection pays for its output
    } else if (isFull() || lacksMemory()) {
      idle.addFirst(page.shard());
    } else {
      pages.add(page);
      pay();
    }
  }

  private void pay() {
    if (paid != null) {
      paid.set(waitingBytes());
    }
  }

  /** A client may never read these pages, so they leave half of the memory to replies. */
  private boolean lacksMemory() {
    return paid != null && paid.child().used() > paid.child().limit() / 2;
  }

  private boolean isFull() {
    return !pages.isEmpty() && (waitingBytes() > MAX_WAITING_BYTES || lacksMemory());
  }

  private void finish(Changes page) {
    if (Continuation.isLastPage(page)) {
      ended.set(page.shard());
      if (ended.cardinality() < positions.shards()
          && rules.follows(ReshardingRules.Rule.WATCHES_DRAIN_ALL_OLD_SHARDS)) {
        return; // only the last shard to end asks for the continuation
      }
    } else {
      hasMoved |= positions.advance(page.shard(), page.next());
    }
    idle.add(page.shard());
  }

  /** An estimate of the memory that the waiting pages take. */
  long waitingBytes() {
    return pages.stream()
        .flatMap(page -> page.events().stream())
        .mapToLong(it ->
            EVENT_OVERHEAD + it.key().bytes().length() + it.value().orElse(Bytes.EMPTY).length())
        .sum();
  }

  /** Frees the pages, which open polls would keep reachable. Don't use the feed afterwards. */
  public void discard() {
    pages.clear();
    pay();
    paid = null; // answers may still arrive
  }

  public boolean hasNext() {
    return gapsDue > 0 ? positions.known() : !pages.isEmpty();
  }

  /** Takes the next item; there must be one. */
  public Item next() {
    isAwaited = false;
    tokenTaken = true;
    hasMoved = false;
    if (gapsDue > 0) {
      int shard = positions.shards() - gapsDue--;
      // a client that resumes between these gaps must get them again
      return new Missed(
          new Changes.Gap(number(shard), 0, positions.of(shard)), token().orElse(tokenBeforeGaps));
    }
    Changes page = pages.element();
    Item item = page.gap() && !gapTaken ? gap(page) : revision(page);
    if (eventsTaken == page.events().size()) {
      gapTaken = false;
      eventsTaken = 0;
      finish(pages.remove());
      pay();
    }
    return item;
  }

  private Item gap(Changes page) {
    gapTaken = true;
    long asked = positions.of(page.shard());
    positions.move(page.shard(), page.from());
    return new Missed(
        new Changes.Gap(number(page.shard()), asked, page.from()), positions.token(initial));
  }

  private Item revision(Changes page) {
    List<Changes.Event> events = page.events();
    int first = eventsTaken;
    long revision = events.get(first).revision().index();
    while (eventsTaken < events.size() && events.get(eventsTaken).revision().index() == revision) {
      eventsTaken++;
    }
    boolean reachesNext = eventsTaken == events.size() && !Continuation.isLastPage(page);
    positions.advance(page.shard(), reachesNext ? page.next() : revision + 1);
    return new Changed(
        number(page.shard()),
        revision,
        events.subList(first, eventsTaken),
        positions.token(initial));
  }

  private int number(int shard) {
    return positions.generation().first() + shard;
  }

  private boolean hasToken() {
    return positions.known() && gapsDue == 0;
  }

  /** The token that resumes after all that was taken; empty while there is none. */
  private Optional<String> token() {
    return hasToken() ? Optional.of(positions.token(initial)) : Optional.empty();
  }

  /** Whether there is a token, and the client has none yet. It needs one to resume. */
  public boolean isFirstTokenDue() {
    return !tokenTaken && hasToken();
  }

  /** Takes the present token, unless an item or an earlier call has returned it. */
  public Optional<String> newToken() {
    if (!hasMoved || !hasToken()) {
      return Optional.empty();
    }
    tokenTaken = true;
    hasMoved = false;
    return token();
  }
}
