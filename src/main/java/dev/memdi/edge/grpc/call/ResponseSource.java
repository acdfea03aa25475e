package dev.memdi.edge.grpc.call;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The responses of a stream. Both methods are called on {@link GrpcCall#loop}. */
public interface ResponseSource<R> {
  /**
   * Returns the next response, or empty at the end. It is called only after the previous result has
   * completed, and only while the client reads. So a slow client takes bounded memory.
   */
  CompletionStage<Optional<R>> next();

  /** Called once when the call ends for any reason, also while {@link #next} is pending. */
  void close();
}
