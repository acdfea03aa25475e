package dev.memdi.durable;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A note in any journal, for a node without a data directory. The last event is the text. A write
 * that commits late can't replace a later one, because both have the same sequence number.
 *
 * @param name its persistence id
 */
public record JournalNote(ActorSystem<?> system, DurableLog.Plugins plugins, String name)
    implements Note {
  private static final DurableLog.Fold<String, String> LAST =
      new DurableLog.Fold<>() {
        @Override
        public String empty() {
          return "";
        }

        @Override
        public String apply(String before, String text) {
          return text;
        }

        @Override
        public String head(Object head) {
          throw new IllegalStateException("a note has no snapshot");
        }
      };

  /** A note of that node. The dot keeps it apart from the logs of keyspaces. */
  public static JournalNote of(
      ActorSystem<?> system, DurableLog.Plugins plugins, String node, String subject) {
    return new JournalNote(system, plugins, "memdi/%s/.%s".formatted(node, subject));
  }

  @Override
  public String read() throws IOException {
    return LogTask.await(system, result -> open(Optional.empty(), result));
  }

  @Override
  public void write(String text) throws IOException {
    LogTask.<String>await(system, result -> open(Optional.of(text), result));
  }

  private Behavior<Object> open(Optional<String> text, CompletableFuture<String> result) {
    return Behaviors.setup(context -> {
      ActorRef<Object> self = context.getSelf();
      ActorRef<DurableLog.Command<String>> log =
          context.spawn(DurableLog.read(name, plugins, LAST, self.narrow(), self.narrow()), "log");
      context.watch(log);
      return Behaviors.receive(Object.class)
          .onMessage(
              DurableLog.Recovered.class,
              found -> {
                if (text.isEmpty()) {
                  return LogTask.done(result, (String) found.state());
                }
                log.tell(new DurableLog.Rewrite<>(List.of(text.get()), 0, self.narrow()));
                return Behaviors.same();
              })
          .onMessage(DurableLog.Done.class, _ -> LogTask.done(result, text.orElseThrow()))
          .onMessage(DurableLog.Unreadable.class, why -> LogTask.failed(result, why.cause()))
          .onSignal(ChildFailed.class, child -> LogTask.failed(result, child.getCause()))
          .onSignal(
              Terminated.class, _ -> LogTask.failed(result, new IOException("the journal failed")))
          .build();
    });
  }
}
