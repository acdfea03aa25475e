package dev.memdi.store;

import dev.memdi.api.Burst;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Applies the long log of a restarted replica beside the data path. So the shards of a node replay
 * on all cores, and heartbeats and elections go on meanwhile.
 *
 * <p>The store lends its state to a child actor. Until that has ended, the store touches nothing
 * and keeps its commands in order. So they find the state as if the store had applied the entries
 * itself.
 */
final class LogReplay {
  /** With the usual size of a slice, a replay has more than 1 MiB. */
  private static final int LEAST_SLICES = 8;

  /** Applies one more slice. Other shards get their turn between two, and the child can stop. */
  private record Next() {}

  private LogReplay() {}

  /**
   * Whether the entries take long to apply, and no requester waits for their answers here. That is
   * the case after a restart, and on a follower that is far behind.
   */
  static boolean isFor(List<CommittedEntry> entries, int sliceBytes) {
    long bytes = 0;
    for (CommittedEntry entry : entries) {
      bytes += bytes(entry);
    }
    return bytes > (long) LEAST_SLICES * sliceBytes
        && entries.stream()
            .flatMap(entry -> entry.requesters().stream())
            .noneMatch(Optional::isPresent);
  }

  /**
   * The behavior of a store during a replay. The store fails if the child does.
   *
   * @param apply is called for each entry in order, on other threads
   * @param tryAtOnce executes a command and returns true if it need not wait
   * @param after is called on the store's thread at the end, and returns its next behavior
   */
  static Behavior<Store.Command> of(
      List<CommittedEntry> entries,
      int sliceBytes,
      Consumer<CommittedEntry> apply,
      Predicate<Store.Command> tryAtOnce,
      Supplier<Behavior<Store.Command>> after) {
    return Behaviors.setup(context -> {
      context.watch(
          context.spawnAnonymous(
              child(entries.iterator(), sliceBytes, apply), DispatcherSelector.blocking()));
      return Behaviors.withStash(
          Integer.MAX_VALUE, // the same commands would wait in the mailbox
          stash ->
              Behaviors.receive(Store.Command.class)
                  .onAnyMessage(command -> {
                    if (!tryAtOnce.test(command)) {
                      stash.stash(command);
                    }
                    return Behaviors.same();
                  })
                  .onSignal(
                      ChildFailed.class,
                      failed -> {
                        throw new IllegalStateException(
                            "the log can't be replayed", failed.getCause());
                      })
                  .onSignal(Terminated.class, _ -> stash.unstashAll(after.get()))
                  .build());
    });
  }

  private static Behavior<Next> child(
      Iterator<CommittedEntry> entries, int sliceBytes, Consumer<CommittedEntry> apply) {
    return Behaviors.setup(context -> {
      context.getSelf().tell(new Next());
      return Behaviors.receiveMessage(next -> {
        for (long done = 0; done < sliceBytes && entries.hasNext(); ) {
          CommittedEntry entry = entries.next();
          apply.accept(entry);
          done += bytes(entry);
        }
        if (!entries.hasNext()) {
          return Behaviors.stopped();
        }
        context.getSelf().tell(next);
        return Behaviors.same();
      });
    });
  }

  private static long bytes(CommittedEntry entry) {
    long bytes = 0;
    for (Burst burst : entry.bursts()) {
      bytes += burst.bytes().length();
    }
    return bytes;
  }
}
