package dev.memdi.routing.partition;

import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.util.HashMap;
import java.util.Map;

/**
 * Pays for the pages of watches that wait for memory. Each has one event, which the pages of one
 * write share. It may be too large for the history, so it counts as a part of that. Thread-safe.
 */
final class WaitingPages {
  private record Kept(Reservation paid, int pages) {}

  /** Stands for an event, without a comparison of its value. */
  private record Write(Key key, Revision revision) {}

  private final MemoryAccount account;
  private final Map<Write, Kept> byEvent = new HashMap<>();

  WaitingPages(MemoryAccount account) {
    this.account = account;
  }

  /** Returns false if the page must be dropped. */
  synchronized boolean keep(Changes page) {
    Kept kept = byEvent.getOrDefault(eventOf(page), new Kept(account.reserve(Use.LOGS), 0));
    boolean isPaid = kept.paid().tryGrowTo(MemoryAccount.sizeOf(SizeEstimate.of(page)));
    if (isPaid) {
      byEvent.put(eventOf(page), new Kept(kept.paid(), kept.pages() + 1));
    }
    return isPaid;
  }

  synchronized void release(Changes page) {
    Kept kept = byEvent.remove(eventOf(page));
    if (kept != null && kept.pages() > 1) {
      byEvent.put(eventOf(page), new Kept(kept.paid(), kept.pages() - 1));
    } else if (kept != null) {
      kept.paid().close();
    }
  }

  private static Write eventOf(Changes page) {
    Changes.Event event = page.events().getFirst();
    return new Write(event.key(), event.revision());
  }
}
