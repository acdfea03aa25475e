package dev.memdi.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Consistency;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.routing.PlainRouter;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class FirstViewWaitTest {
  private static final Key KEY = Key.utf8("k");

  private static final Operation READ =
      new Operation.Elements(KEY, CollectionType.SET, new ElementQuery.Size());

  private static final Operation WRITE =
      new Operation.Steps(
          List.of(),
          List.of(
              new Step.Alter(
                  KEY, CollectionType.SET, new ElementEdit.Remove(List.of(Bytes.EMPTY)))));

  private static final Outcome DONE =
      new Outcome.Done(new Result.Counted(0), new Assurance.Linearizable());

  private final CompletableFuture<Void> seen = new CompletableFuture<>();
  private boolean allowed;

  private final Router router =
      new PlainRouter() {
        @Override
        public int level() {
          return allowed ? ClusterView.Node.LATEST : 0;
        }

        @Override
        public void submit(Request request, Consumer<Outcome> whenDone) {
          whenDone.accept(DONE);
        }
      };

  private CompletableFuture<Outcome> submit(Operation operation, Duration timeout) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Request request = new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, timeout);
    new FirstViewWait(seen).submit(router, request, outcome::complete);
    return outcome.orTimeout(30, TimeUnit.SECONDS);
  }

  @Test
  void onlyWhatNeedsCollectionsWaitsUntilTheClusterIsKnown() {
    assertThat(submit(Operation.Set.of(Key.utf8("other"), Bytes.EMPTY), Duration.ofHours(1)))
        .isCompletedWithValue(DONE);
    CompletableFuture<Outcome> read = submit(READ, Duration.ofHours(1));
    CompletableFuture<Outcome> write = submit(WRITE, Duration.ofHours(1));
    assertThat(read).isNotDone();
    assertThat(write).isNotDone();

    allowed = true;
    seen.complete(null);

    assertThat(read).isCompletedWithValue(DONE);
    assertThat(write).isCompletedWithValue(DONE);
  }

  @Test
  void collectionsAreRefusedWhileANodeDoesNotKnowThem() {
    seen.complete(null);

    assertThat(submit(WRITE, Duration.ofHours(1)).join())
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Unavailable.class));
  }

  @Test
  void waitEndsAtTheTimeout() {
    assertThat(submit(READ, Duration.ofMillis(1)).join()).isInstanceOf(Outcome.Refused.class);
  }
}
