package dev.memdi.durable;

import dev.memdi.durable.journal.EmbeddedJournal;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.PersistentRepr;

/** An actor that reads some events of a log while the log itself continues writing. */
final class LogReplay {
  private LogReplay() {}

  /** Passes on the events after a sequence number, as far as they can be read. */
  @SuppressWarnings("unchecked") // a log has only events of its own type
  static <E> Behavior<Object> read(
      DurableLog.Plugins plugins, String id, long after, DurableLog.Read<E> read) {
    return Behaviors.setup(context -> {
      List<E> events = new ArrayList<>();
      var config = context.getSystem().settings().config();
      PluginRefs.of(context, plugins, id)
          .replay(after + 1, after + read.count(), EmbeddedJournal.isAt(plugins.journal(), config));
      return Behaviors.receiveMessage(answer -> {
        PersistentRepr event = PluginRefs.eventOf(answer);
        if (event != null) {
          events.add((E) event.payload());
          return Behaviors.same();
        }
        read.reader().accept(events);
        return Behaviors.stopped();
      });
    });
  }
}
