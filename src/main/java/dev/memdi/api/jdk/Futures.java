package dev.memdi.api.jdk;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Turns callbacks into futures, and joins these. */
public final class Futures {
  private Futures() {}

  /** Makes a call at once, and returns what it passes to its callback. */
  public static <T> CompletableFuture<T> of(Consumer<Consumer<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    call.accept(result::complete);
    return result;
  }

  /** Makes the calls in their order, without waiting. Returns their results in that order. */
  public static <T> CompletableFuture<List<T>> all(Stream<CompletableFuture<T>> calls) {
    List<CompletableFuture<T>> made = calls.toList();
    return CompletableFuture.allOf(made.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> made.stream().map(CompletableFuture::join).toList());
  }
}
