package dev.memdi.durable.journal;

import java.util.function.Consumer;

/** Receives the outcome of a request: exactly one of the two methods is called, once. */
interface Answer<T> {
  void succeed(T result);

  void fail(Throwable why);

  static <T> Answer<T> of(Consumer<T> onSuccess, Consumer<Throwable> onFailure) {
    return new Answer<>() {
      @Override
      public void succeed(T result) {
        onSuccess.accept(result);
      }

      @Override
      public void fail(Throwable why) {
        onFailure.accept(why);
      }
    };
  }
}
