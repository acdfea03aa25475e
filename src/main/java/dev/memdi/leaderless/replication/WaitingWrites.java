package dev.memdi.leaderless.replication;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;
import java.util.function.ToIntFunction;

/** Writes that are done here, and wait until enough replicas have them. */
public final class WaitingWrites {
  private record Waiting(
      DotSet writes, Ack ack, Result result, long deadline, Consumer<Outcome> whenDone) {}

  private final List<Waiting> waiting = new ArrayList<>();
  private int awaited;

  /**
   * @param needed how many replicas have to have them
   */
  public void add(
      DotSet writes,
      Ack ack,
      int needed,
      Result result,
      long deadline,
      Consumer<Outcome> whenDone) {
    waiting.add(new Waiting(writes, ack, result, deadline, whenDone));
    awaited = Math.max(awaited, needed);
  }

  /** How many replicas have to have what was added since the last call. */
  public int takeAwaited() {
    int taken = awaited;
    awaited = 0;
    return taken;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  public boolean waitForDisk() {
    return waiting.stream().anyMatch(write -> write.ack() == Ack.DISK);
  }

  public static Outcome done(Result result, Ack ack, int held, int replicaCount) {
    return new Outcome.Done(result, new Assurance.Copies(ack, held, replicaCount));
  }

  /**
   * Answers what enough replicas have, and what has waited for too long.
   *
   * @param replicaCount how many replicas there are
   */
  public void review(
      long now,
      ToIntBiFunction<DotSet, Ack> holders,
      ToIntFunction<Ack> replicas,
      int replicaCount) {
    Iterator<Waiting> each = waiting.iterator();
    while (each.hasNext()) {
      Waiting write = each.next();
      int held = holders.applyAsInt(write.writes(), write.ack());
      int needed = replicas.applyAsInt(write.ack());
      if (held >= needed) {
        each.remove();
        write.whenDone().accept(done(write.result(), write.ack(), held, replicaCount));
      } else if (now - write.deadline() >= 0) {
        each.remove();
        write
            .whenDone()
            .accept(
                new Outcome.Unknown(
                    "%d of %d replicas have it: it will spread".formatted(held, needed)));
      }
    }
  }
}
