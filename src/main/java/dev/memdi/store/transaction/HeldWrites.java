package dev.memdi.store.transaction;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.LoggedCommand;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The writes that met a lock, at a shard's leader. They were not applied, and have no outcome. The
 * leader proposes them again before it reports the end of the lock, so the next lock can't starve
 * them. Their edges retry them too, so any of them may be dropped.
 */
public final class HeldWrites {
  private static final long MAX_BYTES = 64 << 20;

  private record HeldNumber(long incarnation, long sequence) {}

  private record Held(Burst burst, ActorRef<Answers> requester) {}

  private final Map<HeldNumber, Held> held = new LinkedHashMap<>();
  private final Map<Burst, ActorRef<Answers>> proposed = new HashMap<>();
  private long bytes;

  public void add(LoggedCommand.Client write, ActorRef<Answers> requester) {
    if (bytes < MAX_BYTES) {
      Burst burst = BurstEncoder.again(List.of(write));
      bytes += burst.size();
      held.put(new HeldNumber(write.incarnation(), write.sequence()), new Held(burst, requester));
    }
  }

  public Stream<ActorRef<Answers>> requesters() {
    return held.values().stream().map(Held::requester);
  }

  /** Proposes all writes again, in their order. */
  public void propose(Consumer<Burst> proposer) {
    for (Held write : held.values()) {
      proposed.put(write.burst, write.requester);
      proposer.accept(write.burst);
    }
    held.clear();
    bytes = 0;
  }

  /** The requester of a committed burst, if it is one of those that were proposed again. */
  public Optional<ActorRef<Answers>> takeRequester(Burst burst) {
    return proposed.isEmpty() ? Optional.empty() : Optional.ofNullable(proposed.remove(burst));
  }

  public void clear() {
    held.clear();
    proposed.clear();
    bytes = 0;
  }
}
