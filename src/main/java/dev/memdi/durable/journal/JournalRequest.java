package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Source;
import java.util.List;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** A request to the journal's log. */
sealed interface JournalRequest {
  /** Receives the outcome; null if no caller waits for it. */
  default @Nullable Answer<?> answer() {
    return null;
  }

  default void fail(Throwable why) {
    Answer<?> answer = answer();
    if (answer != null) {
      answer.fail(why);
    }
  }

  /** A request that writes. */
  sealed interface Change extends JournalRequest {}

  /**
   * Appends atomic writes of one persistence id. It is answered when they are synced, or before if
   * that may wait.
   */
  record Write(List<EventsCodec.Encoded> events, boolean mayWait, Answer<Done> answer)
      implements Change {
    long bytes() {
      long bytes = 0;
      for (EventsCodec.Encoded one : events) {
        bytes += one.recordBytes();
      }
      return bytes;
    }
  }

  /** Deletes the events up to a sequence number. */
  record Delete(String id, long to, Answer<Done> answer) implements Change {}

  /** Syncs the writes that were confirmed before they were synced. */
  record Force() implements Change {}

  /** Deletes a segment without live events, after copying the states that only it holds. */
  record Drop(Segment segment) implements Change {}

  /** Seals the segments up to that number, and drops each that has no live events. */
  record Erase(long last) implements Change {}

  /** Replaces a segment's file by a compressed one; null if that could not be created. */
  record Swap(Segment segment, @Nullable Source packed) implements JournalRequest {}

  /** Asks for the highest sequence number; answered when all earlier writes are settled. */
  record Highest(String id, Answer<Long> answer) implements JournalRequest {}

  /** Asks for the location of events. The plan has to be returned with {@link Release}. */
  record Plan(String id, long from, long to, Answer<ReplayPlan> answer) implements JournalRequest {}

  /** A plan is no longer needed. */
  record Release(ReplayPlan plan) implements JournalRequest {}
}
