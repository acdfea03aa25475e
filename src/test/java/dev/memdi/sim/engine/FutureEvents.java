package dev.memdi.sim.engine;

import java.util.PriorityQueue;

/** The future events that belong to no node: arrivals of messages, and steps of fault scripts. */
final class FutureEvents {
  private final PriorityQueue<ScheduledEvent> events = new PriorityQueue<>();
  private long planned;

  void plan(long time, ScheduledEvent event) {
    event.place(time, planned++);
    events.add(event);
  }

  void plan(long time, Runnable action) {
    plan(
        time,
        new ScheduledEvent() {
          @Override
          void happen() {
            action.run();
          }
        });
  }

  /** The time of the next event, or {@link World#NEVER}. */
  long nextTime() {
    ScheduledEvent next = events.peek();
    return next == null ? World.NEVER : next.time();
  }

  void happenNext() {
    events.remove().happen();
  }

  void clear() {
    events.clear();
  }
}
