package dev.memdi;

import dev.memdi.api.ReplyValue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A command that may wait for an element. To stop waiting, call {@link #cancel} and then read the
 * result. An element is lost if nobody reads it, so don't put a timeout on the stage.
 */
public final class Wait<T> {
  private final CompletionStage<T> result;
  private final Runnable cancel;

  Wait(CompletionStage<ReplyValue> reply, Function<ReplyValue, T> reader, Runnable cancel) {
    this.result = reply.thenApply(reader).toCompletableFuture().minimalCompletionStage();
    this.cancel = cancel;
  }

  /** Completes with the element, or with nothing after the timeout or {@link #cancel}. */
  public CompletionStage<T> result() {
    return result;
  }

  /** Ends the wait soon. If an element has been taken by then, that is still the result. */
  public void cancel() {
    cancel.run();
  }

  /**
   * Blocks until there is a result, and throws like the methods of {@link Texts}. An interrupt
   * cancels the wait: the method then returns the result, and the thread stays interrupted.
   */
  public T join() {
    CompletableFuture<T> done = result.toCompletableFuture();
    CompletableFuture<Boolean> over = done.handle((found, failure) -> true);
    try {
      Texts.await(over);
    } catch (UnknownOutcomeException interrupted) {
      cancel();
      over.join();
    }
    return Texts.await(done); // it is complete, so an interrupt has no effect
  }
}
