package dev.memdi.leaderless.request;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The unanswered requests of a partition whose storage engine may fail in the midst of one. */
public final class OpenRequests {
  private record Open(boolean isRead, Consumer<Outcome> whenDone) {}

  private final Map<Long, Open> open = new LinkedHashMap<>();
  private long last;

  /** Returns the callback to use instead of {@code whenDone}. */
  public Consumer<Outcome> add(Request request, Consumer<Outcome> whenDone) {
    long number = ++last;
    open.put(number, new Open(request.operation() instanceof Operation.Read, whenDone));
    return outcome -> {
      if (open.remove(number) != null) {
        whenDone.accept(outcome);
      }
    };
  }

  /** Refuses the reads. A write may have been executed. */
  public void fail(String why) {
    Outcome refused = new Outcome.Refused(new Refusal.Unavailable(why));
    List<Open> all = List.copyOf(open.values());
    open.clear();
    all.forEach(each -> each.whenDone().accept(each.isRead() ? refused : new Outcome.Unknown(why)));
  }
}
