package dev.memdi.routing.watch;

import static dev.memdi.api.codec.ChangeDetail.NOTIFICATIONS;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Answers the long polls of watches across reshardings. It has no state, so any node can answer a
 * watch's next poll.
 *
 * <p>A watch reads each shard of its generation up to the {@linkplain Continuation#isLastPage last
 * page}. When all have ended, it polls one of them from {@link Continuation#END}, and gets a {@link
 * Continuation}. Any other poll gets one only if the generation can't be read any more.
 */
public final class ChangePolls {
  private interface PageReader {
    void read(Router view, int shard, long from, Consumer<Changes> whenDone);
  }

  private final Router router;
  private final PageReader reader;

  private ChangePolls(Router router, PageReader reader) {
    this.router = router;
    this.reader = reader;
  }

  /** Polls with {@link Router#changes}. */
  public static ChangePolls ofPrefix(Router router, Bytes prefix) {
    return new ChangePolls(
        router, (view, shard, from, whenDone) -> view.changes(shard, prefix, from, whenDone));
  }

  /** Polls with {@link Router#changedKeys}. */
  public static ChangePolls forNotifications(Router router) {
    return new ChangePolls(
        router, (view, shard, from, then) -> view.changedKeys(shard, from, NOTIFICATIONS, then));
  }

  /**
   * Calls exactly one of the callbacks, on any thread.
   *
   * @param generation may come from a client, so it need not exist
   */
  public void poll(
      ShardGeneration generation,
      int shard,
      long from,
      Consumer<Changes> whenDone,
      Consumer<Continuation> whenContinued) {
    ShardGeneration serving = ShardGeneration.of(router.keyspace());
    Runnable retry = () -> whenDone.accept(nothing(shard, from));
    Optional<Router> view =
        router.pinnedAt(generation.first()).filter(it -> it.shards() == generation.shards());
    boolean isBeingDropped = view.isEmpty() && generation.equals(serving);
    if (generation.isAfter(serving)) {
      // Either this node has not noticed a switch, or the generation is that of another cluster.
      continueAfter(serving, next -> next.generation().equals(serving), whenContinued, retry);
    } else if (isBeingDropped || from == Continuation.END) {
      continueAfter(generation, _ -> true, whenContinued, retry);
    } else if (view.isEmpty() || (from == 0 && serving.isAfter(generation))) {
      whenContinued.accept(Continuation.atPresent(serving));
    } else {
      reader.read(
          view.get(),
          shard,
          from,
          page -> {
            boolean isLast = Continuation.isLastPage(page);
            if (isLast && from == 0) {
              // the present is in the successor, which then serves the retry
              router.continueAfter(generation, _ -> retry.run());
            } else if (!isLast && page.events().isEmpty() && serving.isAfter(generation)) {
              // a shard in memory may have lost its retirement, and then never ends
              continueAfter(
                  generation,
                  Continuation::isAtPresent,
                  whenContinued,
                  () -> whenDone.accept(page));
            } else {
              whenDone.accept(page);
            }
          });
    }
  }

  private void continueAfter(
      ShardGeneration generation,
      Predicate<Continuation> condition,
      Consumer<Continuation> then,
      Runnable otherwise) {
    router.continueAfter(
        generation, found -> found.filter(condition).ifPresentOrElse(then, otherwise));
  }

  /**
   * Polls the serving shard of a key for a blocking command. The revisions of earlier generations
   * precede that shard's history, so the command gets a gap, and makes a new attempt.
   */
  public static void pollKey(Router router, Key key, long from, Consumer<Changes> whenDone) {
    Router view = router.pinned();
    int shard = view.shardOf(key);
    int number = view.keyspace().first() + shard;
    view.changes(
        shard,
        key.bytes(),
        from,
        page -> {
          if (Continuation.isLastPage(page)) {
            router.continueAfter(
                ShardGeneration.of(view.keyspace()), _ -> whenDone.accept(nothing(number, from)));
          } else {
            whenDone.accept(page.ofShard(number));
          }
        });
  }

  /** The page after which a watch repeats its poll. */
  public static Changes nothing(int shard, long from) {
    return new Changes(shard, from, from, false, List.of());
  }
}
