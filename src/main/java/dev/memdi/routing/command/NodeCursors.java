package dev.memdi.routing.command;

import dev.memdi.command.scan.Cursors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** The cursors that the connections and the scripts of one node share. */
public record NodeCursors(Cursors cursors) implements Extension {
  /** Holds about 30,000 cursors with short names. */
  private static final int BYTES = 4 << 20;

  private static final ExtensionId<NodeCursors> ID =
      new ExtensionId<>() {
        @Override
        public NodeCursors createExtension(ActorSystem<?> system) {
          return new NodeCursors(new Cursors(BYTES));
        }
      };

  public static Cursors of(ActorSystem<?> system) {
    return ID.apply(system).cursors();
  }
}
