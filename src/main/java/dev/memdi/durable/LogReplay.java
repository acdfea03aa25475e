package dev.memdi.durable;

import dev.memdi.durable.journal.EmbeddedJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.PersistentRepr;

/** An actor that reads some events of a log while the log itself continues writing. */
final class LogReplay {
  private LogReplay() {}

  /** Passes on the events between two sequence numbers, as far as they can be read. */
  @SuppressWarnings("unchecked") // a log has only events of its own type
  static <E> Behavior<Object> read(
      DurableLog.Plugins plugins, String id, long from, long to, Consumer<List<E>> reader) {
    return Behaviors.setup(context -> {
      List<E> events = new ArrayList<>();
      String journal =
          context.getSystem().settings().config().getString(plugins.journal() + ".class");
      PluginRefs.of(context, plugins, id)
          .replay(from, to, journal.equals(EmbeddedJournal.class.getName()));
      return Behaviors.receiveMessage(answer -> {
        PersistentRepr event = PluginRefs.eventOf(answer);
        if (event != null) {
          events.add((E) event.payload());
          return Behaviors.same();
        }
        reader.accept(events);
        return Behaviors.stopped();
      });
    });
  }
}
