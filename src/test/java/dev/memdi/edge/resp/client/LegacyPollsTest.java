package dev.memdi.edge.resp.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Revision;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.routing.FakeRouter;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import dev.memdi.routing.watch.ChangePolls;
import dev.memdi.routing.watch.LegacyWatches;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LegacyPollsTest {
  @AutoClose("shutdownNow")
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  private final LegacyPolls polls =
      new LegacyPolls(LegacyWatches.serve(Peers.none(), new ManualClock()), thread);

  /** A keyspace that was split in two. Each shard has one change. */
  private static final class SplitKeyspace extends FakeRouter {
    final AtomicInteger reads = new AtomicInteger();
    final Bytes value;

    SplitKeyspace(int bytes) {
      value = Bytes.utf8("v".repeat(bytes));
    }

    @Override
    public Keyspace keyspace() {
      return new ShardGeneration(1024, 2)
          .applyTo(Keyspaces.single(1, Durability.MEMORY).byDefault());
    }

    @Override
    public ShardGeneration initial() {
      return new ShardGeneration(0, 1);
    }

    @Override
    public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
      if (from == 0) {
        whenDone.accept(ChangePolls.nothing(shard, 5));
      } else if (from == 5) {
        reads.incrementAndGet();
        var event =
            new Changes.Event(
                Key.utf8("k" + shard), new Revision(5), Optional.of(value), List.of());
        whenDone.accept(new Changes(shard, 5, 6, false, List.of(event)));
      }
    }

    @Override
    public int shardOf(Key key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void submit(Submission submission) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      throw new UnsupportedOperationException();
    }
  }

  private Changes poll(SplitKeyspace keyspace, long from) {
    CompletableFuture<Changes> page = new CompletableFuture<>();
    polls.poll(
        new LegacyPolls.Poll(
            1, keyspace, new ChangesQuestion(0, 0, Bytes.EMPTY, from), () -> true, page::complete));
    return page.orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Test
  void changesBeyondTheLimitOfIdleFeedsAreReadAgain() {
    SplitKeyspace keyspace = new SplitKeyspace(9 << 20);
    for (int round = 0; round < 2; round++) { // the first must free its bytes
      Changes kept = poll(keyspace, poll(keyspace, 0).next());
      Changes discarded = poll(keyspace, poll(keyspace, 0).next());
      keyspace.reads.set(0);

      assertThat(poll(keyspace, kept.next()).events())
          .extracting(Changes.Event::key)
          .containsExactly(Key.utf8("k1"));
      assertThat(keyspace.reads).hasValue(0);
      assertThat(poll(keyspace, discarded.next()).events())
          .extracting(Changes.Event::key)
          .containsExactly(Key.utf8("k1"));
      assertThat(keyspace.reads).hasValue(1);
    }
  }

  @Test
  void pollOfAUserWhoLostThePermissionGetsNoChange() {
    SplitKeyspace keyspace = new SplitKeyspace(1);
    long waiting = poll(keyspace, poll(keyspace, 0).next()).next();
    long unread = poll(keyspace, 0).next();
    keyspace.reads.set(0);

    for (long from : List.of(waiting, unread)) {
      CompletableFuture<Changes> page = new CompletableFuture<>();
      ChangesQuestion question = new ChangesQuestion(0, 0, Bytes.EMPTY, from);
      polls.poll(new LegacyPolls.Poll(1, keyspace, question, () -> false, page::complete));
      assertThat(page.orTimeout(30, TimeUnit.SECONDS).join().events()).isEmpty();
    }
    assertThat(keyspace.reads).hasValue(0);
  }
}
