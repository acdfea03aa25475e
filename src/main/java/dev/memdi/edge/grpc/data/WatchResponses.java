package dev.memdi.edge.grpc.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Refusal;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.ResponseSource;
import dev.memdi.grpc.v1.WatchRequest;
import dev.memdi.grpc.v1.WatchResponse;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.routing.watch.ChangeFeed;
import dev.memdi.routing.watch.WatchPermit;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The responses of one watch. It asks for changes only while the server waits for a response, that
 * is, while the client reads. Runs on the event loop of its call.
 */
final class WatchResponses implements ResponseSource<WatchResponse> {
  /** How often a quiet watch gets a newer token, so that its position stays in the history. */
  private static final long TOKEN_SECONDS = 5;

  private final GuardedRouter router;
  private final Bytes prefix;
  private final ChangeFeed feed;
  private final WatchPermit permit;
  private final ScheduledExecutorService loop;
  private final Deque<WatchResponse> ready = new ArrayDeque<>(); // of one item of the feed
  private @Nullable Future<?> timer;
  private @Nullable CompletableFuture<Optional<WatchResponse>> waiting;
  private String token = ""; // the last one that is ready or sent

  private WatchResponses(GrpcCall call, GuardedRouter router, Bytes prefix, ChangeFeed feed) {
    this.router = router;
    this.prefix = prefix;
    this.feed = feed.paidBy(call.account());
    this.permit = new WatchPermit(call.caller(), call.routers(), router, prefix);
    this.loop = call.loop();
  }

  static WatchResponses open(GrpcCall call, WatchRequest request) {
    GuardedRouter router = call.router(request.getKeyspace());
    Bytes prefix = OperationMessages.bytes(request.getPrefix());
    CallFailure.throwIf(router.checks().refuseAll(prefix));
    ChangeFeed feed =
        ChangeFeed.of(router, prefix, request.getResumeToken())
            .orElseThrow(() ->
                CallFailure.invalid(
                    "resume_token: use a token from a watch of this keyspace, 'start', or none"));
    WatchResponses watch = new WatchResponses(call, router, prefix, feed);
    watch.timer =
        watch.loop.scheduleWithFixedDelay(
            () -> watch.respond(true), TOKEN_SECONDS, TOKEN_SECONDS, TimeUnit.SECONDS);
    return watch;
  }

  @Override
  public CompletionStage<Optional<WatchResponse>> next() {
    CompletableFuture<Optional<WatchResponse>> next = new CompletableFuture<>();
    waiting = next;
    respond(false);
    return next;
  }

  @Override
  public void close() {
    waiting = null;
    feed.discard();
    if (timer != null) {
      timer.cancel(false);
    }
  }

  /** Runs on any thread. */
  private void arrived(ChangeFeed.Answer answer) {
    var _ = permit.hasSamePermissions(); // it remembers a change until the client reads again
    try {
      loop.execute(() -> {
        feed.arrived(answer);
        respond(false);
      });
    } catch (RejectedExecutionException _) {
      // the loop has ended, and the call with it
    }
  }

  private void respond(boolean wantsToken) {
    CompletableFuture<Optional<WatchResponse>> next = waiting;
    if (next == null) {
      return;
    }
    if (!permit.hasSamePermissions() || !permit.hasKeyspace()) {
      waiting = null;
      next.completeExceptionally(end());
      return;
    }
    feed.ask(this::arrived);
    if (ready.isEmpty()) {
      if (feed.isFirstTokenDue() || (wantsToken && !feed.hasNext())) {
        feed.newToken().ifPresent(newer -> add(WatchResponse.newBuilder(), newer));
      } else if (feed.hasNext()) {
        add(feed.next());
      }
    }
    if (!ready.isEmpty()) {
      waiting = null;
      next.complete(Optional.of(ready.remove()));
    }
  }

  private CallFailure end() {
    if (!permit.hasKeyspace()) {
      return CallFailure.of(Refusal.Invalid.noKeyspace(router.keyspace().name()));
    }
    return router
        .checks()
        .refuseAll(prefix)
        .map(CallFailure::of)
        .orElseGet(() ->
            CallFailure.refused(
                Status.Code.ABORTED,
                "the permissions of the user have changed: watch again with the last"
                    + " resume_token"));
  }

  private void add(ChangeFeed.Item item) {
    switch (item) {
      case ChangeFeed.Missed(Changes.Gap(int shard, long from, long to), String after) ->
          add(
              WatchResponse.newBuilder()
                  .setGap(WatchResponse.Gap.newBuilder().setShard(shard).setFrom(from).setTo(to)),
              after);
      case ChangeFeed.Changed changed -> addRevision(changed);
    }
  }

  /** Fragments keep the previous token, so a resume repeats the revision and skips nothing. */
  private void addRevision(ChangeFeed.Changed changed) {
    WatchResponse.Builder response = WatchResponse.newBuilder();
    long size = 0;
    for (Changes.Event change : changed.events()) {
      WatchResponse.Event event = event(change);
      size += ResultMessages.size(event);
      if (size > ResultMessages.PAGE_BYTES && response.getEventsCount() > 0) {
        add(response.setFragment(true), token);
        response = WatchResponse.newBuilder();
        size = ResultMessages.size(event);
      }
      response.addEvents(event);
    }
    add(response, changed.token());
  }

  private void add(WatchResponse.Builder response, String after) {
    token = after;
    ready.add(response.setResumeToken(after).build());
  }

  private static WatchResponse.Event event(Changes.Event change) {
    WatchResponse.Event.Builder event =
        WatchResponse.Event.newBuilder()
            .setKey(ResultMessages.bytes(change.key().bytes()))
            .setRevision(change.revision().index());
    change.value().ifPresent(value -> event.setValue(ResultMessages.bytes(value)));
    return event.build();
  }
}
