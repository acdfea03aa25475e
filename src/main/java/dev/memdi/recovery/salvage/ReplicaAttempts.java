package dev.memdi.recovery.salvage;

import dev.memdi.api.Result;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.durable.DurableLog;
import dev.memdi.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Passes on one shard or partition, from its best replica that can be read to its end. If that
 * leaves a known loss, the attempt with the most keys stays, even if it has failed.
 */
final class ReplicaAttempts {

  /** One replica. */
  interface Candidate {
    Survivors.Node node();
  }

  /** The replicas of a shard or a partition, without those that have failed. */
  abstract static class Candidates<R extends Candidate> {
    final List<R> replicas = new ArrayList<>();
    final Set<String> flaws = new LinkedHashSet<>();

    final Optional<R> best() {
      return replicas.stream().findFirst();
    }

    /** The best replica has turned out to be damaged. */
    final void dropBest(String why) {
      flaws.add(replicas.removeFirst().node().place() + ": " + why);
    }

    /** Whether what is left is known to lack writes. */
    abstract boolean isLost();
  }

  /** Calls {@link #begin} and {@link #page} for one replica. Damage is a runtime exception. */
  interface Export<R> {
    void from(R replica) throws IOException;
  }

  private final SalvageOutput out;
  private final int number;
  private boolean begun;
  private long keys; // of the last attempt

  ReplicaAttempts(SalvageOutput out, int number) {
    this.out = out;
    this.number = number;
  }

  /** Returns the replica whose keys the output has. The caller ends the shard. */
  <R extends Candidate> Optional<R> run(Candidates<R> candidates, Export<R> export)
      throws IOException {
    Optional<R> last = Optional.empty();
    Optional<R> fullest = Optional.empty(); // of those that have failed
    long max = 0;
    while (candidates.best().isPresent()) {
      last = candidates.best();
      Optional<String> damage = attempt(last.orElseThrow(), export);
      if (damage.isEmpty()) {
        break;
      }
      candidates.dropBest(damage.get());
      if (keys > max) {
        max = keys;
        fullest = last;
      }
    }
    if (max > keys && candidates.isLost()) {
      last = fullest;
      var _ = attempt(last.orElseThrow(), export); // it ends at the same damage
    }
    if (begun) {
      return last;
    }
    begin(0);
    return Optional.empty();
  }

  private <R> Optional<String> attempt(R replica, Export<R> export) throws IOException {
    if (begun) {
      out.discardShard();
    }
    begun = false;
    keys = 0;
    try {
      export.from(replica);
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(damageIn(e));
    }
  }

  /**
   * Describes the damage of one replica. Throws a failure of the salvage, such as a full disk,
   * since no other replica would do better.
   */
  static String damageIn(RuntimeException failure) {
    Optional<EngineException> ofEngine = EngineException.in(failure);
    if (ofEngine.isPresent() && !ofEngine.get().isDamage()) {
      throw ofEngine.get();
    }
    return failure instanceof EngineException
        ? "its store is damaged: " + failure.getMessage()
        : DurableLog.reason(failure);
  }

  void begin(long revision) throws IOException {
    out.beginShard(number, revision);
    begun = true;
  }

  void page(List<Result.Entry> entries, boolean collections) throws IOException {
    out.page(entries, collections);
    keys += new CopyStream.Page(entries, collections).keys();
  }
}
