package dev.memdi.leaderless.request;

import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Requests that wait until a complete replica can be reached. */
final class EarlyRequests {
  record Early(Request request, long deadline, Consumer<Outcome> whenDone) {}

  private final List<Early> waiting = new ArrayList<>();
  private long bytes;

  void add(Early request) {
    waiting.add(request);
    bytes += OperationSize.of(request.request().operation());
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** The approximate size of all. */
  long bytes() {
    return bytes;
  }

  /** Returns all. They wait no longer. */
  List<Early> take() {
    List<Early> taken = new ArrayList<>(waiting);
    waiting.clear();
    bytes = 0;
    return taken;
  }
}
