package dev.memdi.durable.journal;

import dev.memdi.config.PerSystem;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;

/**
 * How much of the journal can't be deleted because of one persistence id. All ids write into the
 * same segments, and only whole segments are deleted. So one old event of a quiet log retains
 * everything that busy logs wrote since, even if they have deleted it. The owner of a log that
 * retains much should save a snapshot and delete its events.
 */
public final class RetainedSegments {
  private static final PerSystem<Map<String, RetainedSegments>> KNOWN =
      new PerSystem<>(_ -> new ConcurrentHashMap<>());

  private volatile long bytes;
  private volatile int ids = 1;

  /** The value for a persistence id of that actor system; returns the same object at each call. */
  public static RetainedSegments by(String persistenceId, ActorSystem system) {
    return KNOWN.of(system).computeIfAbsent(persistenceId, _ -> new RetainedSegments());
  }

  /**
   * This id's share of the journal: everything on disk since its oldest event, divided by the
   * number of persistence ids in use. Updated whenever a segment is full. If no share exceeds a
   * limit, the journal is no larger than that limit for each id.
   */
  public long bytes() {
    return bytes;
  }

  /** That share if the journal had that many more ids, as when one log counts as several. */
  public long bytes(int extraIds) {
    int known = ids;
    return extraIds == 0 ? bytes : bytes / (known + extraIds) * known;
  }

  /** The id's events are being deleted: counts as 0 until the next update. */
  public void settled() {
    bytes = 0;
  }

  /** Updates the shares, when the journal of that actor system has filled a segment. */
  public static void tell(Map<String, Long> shares, ActorSystem system) {
    KNOWN.of(system).values().forEach(RetainedSegments::settled);
    shares.forEach((id, share) -> {
      RetainedSegments one = by(id, system);
      one.ids = shares.size();
      one.bytes = share;
    });
  }
}
