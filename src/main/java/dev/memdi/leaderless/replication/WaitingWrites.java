package dev.memdi.leaderless.replication;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Answers writes when as many replicas have them as their {@code ack} demands. */
public final class WaitingWrites {
  private record Waiting(
      DotSet writes, Ack ack, Result result, long deadline, Consumer<Outcome> whenDone) {}

  private final OtherReplicas others;
  private final List<Waiting> waiting = new ArrayList<>();
  private int awaited;

  public WaitingWrites(OtherReplicas others) {
    this.others = others;
  }

  /** How many replicas must have a write. A node that joins meanwhile counts as well. */
  public int needed(Ack ack) {
    return switch (ack) {
      case ONE -> 1;
      case LEADER, QUORUM, DISK -> others.quorum();
      case ALL -> others.replicaCount();
    };
  }

  /**
   * Answers a request that this replica has executed, at once if enough replicas have its writes.
   */
  public void add(
      Result result, DotSet writes, Ack ack, long deadline, Consumer<Outcome> whenDone) {
    int held = holders(writes, ack);
    int needed = needed(ack);
    if (writes.isEmpty() || held >= needed) {
      whenDone.accept(done(result, ack, held));
    } else {
      waiting.add(new Waiting(writes, ack, result, deadline, whenDone));
      awaited = Math.max(awaited, needed);
    }
  }

  /** Hinted handoff: with {@code ack=one}, an unassigned node may be the only holder. */
  private int holders(DotSet writes, Ack ack) {
    boolean isHint =
        ack == Ack.ONE
            && !others.isAssigned()
            && others.ownStatus().versionVector().containsAll(writes);
    return isHint ? 1 : others.holders(writes, ack == Ack.DISK);
  }

  private Outcome done(Result result, Ack ack, int held) {
    return new Outcome.Done(result, new Assurance.Copies(ack, held, others.replicaCount()));
  }

  /** How many other replicas must get the writes that were added since the last call. */
  public int takeAwaited() {
    int otherReplicas = Math.max(awaited - 1, 0);
    awaited = 0;
    return otherReplicas;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Whether a client waits until its write is on disk. */
  public boolean waitForDisk() {
    return waiting.stream().anyMatch(write -> write.ack() == Ack.DISK);
  }

  /**
   * Answers the writes that enough replicas have, and those that have timed out. The answers come
   * last, since each may add the next write of a pipeline.
   */
  public void review(long now) {
    List<Runnable> answers = new ArrayList<>();
    Iterator<Waiting> each = waiting.iterator();
    while (each.hasNext()) {
      Waiting write = each.next();
      int held = holders(write.writes(), write.ack());
      int needed = needed(write.ack());
      if (held >= needed) {
        each.remove();
        answers.add(() -> write.whenDone().accept(done(write.result(), write.ack(), held)));
      } else if (now - write.deadline() >= 0) {
        each.remove();
        String why = "%d of %d replicas have it: it will spread".formatted(held, needed);
        answers.add(() -> write.whenDone().accept(new Outcome.Unknown(why)));
      }
    }
    answers.forEach(Runnable::run);
  }
}
