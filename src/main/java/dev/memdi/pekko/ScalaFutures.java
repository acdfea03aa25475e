package dev.memdi.pekko;

import dev.memdi.api.jdk.Failures;
import java.util.concurrent.CompletionStage;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/** Turns stages into Scala's futures, whose failures are not wrapped. */
final class ScalaFutures {
  private ScalaFutures() {}

  static <T> Future<T> of(CompletionStage<? extends T> stage) {
    Promise<T> promise = Promise.apply();
    var unusedStage =
        stage.handle((result, failure) ->
            failure == null
                ? promise.trySuccess(result)
                : promise.tryFailure(Failures.causeOf(failure)));
    return promise.future();
  }

  static Future<Void> ofVoid(CompletionStage<?> stage) {
    return of(stage.thenAccept(result -> {}));
  }
}
