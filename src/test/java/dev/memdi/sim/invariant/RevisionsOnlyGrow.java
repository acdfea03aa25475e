package dev.memdi.sim.invariant;

import dev.memdi.api.Burst;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Offers;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/**
 * No two terms give a key the same revision. A committed revision is higher than all earlier ones
 * of the key, even after its shard has restarted empty. A revision counts as soon as the leader
 * appends the write, since {@code ack=leader} returns it then.
 */
public final class RevisionsOnlyGrow implements Invariant {
  private record Use(Key key, long revision) {}

  private record Term(int life, long term) {}

  private final Map<Use, Term> promised = new HashMap<>();
  private final Set<Use> committed = new HashSet<>();
  private final Map<Key, Long> highest = new HashMap<>();
  private int life;

  /** Notes that the shards restart empty, perhaps with a different number of shards. */
  public void nextLife() {
    life++;
    committed.clear();
  }

  /** The highest revision that was committed, as a backup has it. */
  public long highest() {
    return highest.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    RaftCore core = step.next();
    if (shard >= Keyspaces.MOST_SHARDS
        || !(core.isLeader() || Offers.isCommitByOffer(before, input, step))) {
      return;
    }
    Term term = new Term(life, core.term());
    for (DurableChange change : step.persist()) {
      // Before its first commit, a successor knows nothing of this term; only clocks keep them
      // apart.
      if (change instanceof DurableChange.EntriesAppended appended
          && core.role() instanceof Role.Leader leader
          && core.commit() >= leader.firstIndex()) {
        appended.entries().forEach(entry -> writes(entry, (key, at) -> promise(key, at, term)));
      }
    }
    long from = Math.max(before.commit(), core.log().baseIndex());
    core.log().between(from, core.commit()).forEach(entry -> writes(entry, this::commit));
  }

  private void promise(Key key, long revision, Term term) {
    Term earlier = promised.putIfAbsent(new Use(key, revision), term);
    Invariant.require(
        earlier == null || earlier.equals(term),
        "revision %d of %s is used twice: in %s and in %s",
        revision,
        key,
        earlier,
        term);
  }

  private void commit(Key key, long revision) {
    if (committed.add(new Use(key, revision))) {
      Long earlier = highest.put(key, revision);
      Invariant.require(
          earlier == null || earlier < revision,
          "the revision of %s falls from %d to %d",
          key,
          earlier,
          revision);
      Invariant.require(revision < 1L << 53, "revision %d is too large for a double", revision);
    }
  }

  private static void writes(Entry entry, ObjLongConsumer<Key> visitor) {
    if (entry.payload() instanceof Payload.Commands commands) {
      long revision = entry.first();
      for (Burst burst : commands.bursts()) {
        for (BurstDecoder each = new BurstDecoder(burst); each.hasNext(); revision++) {
          // a receipt writes no key, and names the same one in each shard
          if (each.next() instanceof LoggedCommand.Client client
              && PopReceipt.of(Popped.stepsOf(client.write())) == null) {
            for (Key key : client.write().keys()) {
              visitor.accept(key, revision);
            }
          }
        }
      }
    }
  }
}
