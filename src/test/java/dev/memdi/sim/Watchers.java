package dev.memdi.sim;

import dev.memdi.api.NodeId;
import dev.memdi.durable.DurableLog;
import dev.memdi.engine.EngineException;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.loss.RemovedWriteRules;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.AppliedPrefixesAgree;
import dev.memdi.sim.invariant.CommitInvariant;
import dev.memdi.sim.invariant.CommitOnlyGrows;
import dev.memdi.sim.invariant.CommittedIsHeld;
import dev.memdi.sim.invariant.CommittedNeverLost;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.sim.invariant.LeasesNeverOverlap;
import dev.memdi.sim.invariant.LogsMatch;
import dev.memdi.sim.invariant.LostWritesAreReported;
import dev.memdi.sim.invariant.MembersAgree;
import dev.memdi.sim.invariant.NoEarlierCatalog;
import dev.memdi.sim.invariant.NoIdentityTwice;
import dev.memdi.sim.invariant.NoVoteAfterAmnesia;
import dev.memdi.sim.invariant.OneBootstrapPerShard;
import dev.memdi.sim.invariant.OneLeaderPerTerm;
import dev.memdi.sim.invariant.OneVotePerTerm;
import dev.memdi.sim.invariant.RevisionsOnlyGrow;
import dev.memdi.sim.invariant.SupersededDecidesNothing;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks every invariant after each step of each replica, and keeps the latest state of each
 * replica.
 */
final class Watchers implements Invariant.Replicas {
  private record Place(int shard, String node) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int byShard = Integer.compare(shard, other.shard);
      return byShard != 0 ? byShard : node.compareTo(other.node);
    }
  }

  private record Held(RaftCore core, LongSupplier clock) {}

  private final World world;
  private final CommittedNeverLost committed = new CommittedNeverLost();
  private final NoEarlierCatalog catalogs = new NoEarlierCatalog();
  private final LostWritesAreReported ledgers;
  private List<Invariant> invariants;
  private final TreeMap<Place, Held> replicas = new TreeMap<>();
  private final Coverage coverage;
  private final Set<String> superseded = new TreeSet<>();
  private boolean isWatching = true;
  private boolean isChecking;

  Watchers(World world, Coverage coverage, RemovedWriteRules lossRules) {
    this.world = world;
    this.coverage = coverage;
    this.ledgers = new LostWritesAreReported(lossRules);
    this.invariants =
        List.of(
            new OneLeaderPerTerm(),
            new OneVotePerTerm(),
            committed,
            new LogsMatch(),
            new LeasesNeverOverlap(),
            new AppliedPrefixesAgree(),
            new OneBootstrapPerShard(),
            new NoVoteAfterAmnesia(),
            new NoIdentityTwice(),
            new CommittedIsHeld(),
            new CommitOnlyGrows(),
            new RevisionsOnlyGrow(),
            new MembersAgree(),
            catalogs,
            ledgers);
    CommitInvariant.all().forEach(this::checkAlso);
  }

  /** For a run that loses committed entries on purpose, which the other invariants forbid. */
  void checkOnly(Invariant invariant) {
    invariants = List.of(invariant);
  }

  void checkAlso(Invariant invariant) {
    invariants = Stream.concat(invariants.stream(), Stream.of(invariant)).toList();
  }

  /** For one life of a node. */
  ReplicaListener replicaListener(String node, String machine, LongSupplier clock) {
    return new ReplicaListener() {
      @Override
      public void stepped(int shard, RaftCore before, Input input, StepResult step) {
        replicas.put(new Place(shard, node), new Held(step.next(), clock));
        coverage.stepped(before, input, step);
        if (input instanceof Input.Propose propose) {
          check(i -> propose.bursts().forEach(burst -> i.proposed(shard, burst)));
        }
        check(invariantsOf(machine), i -> i.stepped(shard, before, input, step, Watchers.this));
      }

      @Override
      public void settled(int shard, NodeId self, List<Effect> effects) {
        check(i -> i.settled(shard, self, effects));
      }

      @Override
      public void saving(int shard, boolean saving) {
        check(i -> i.saving(shard, node, saving));
      }

      @Override
      public void coordinated(int shard, CoordinatorEvent event, int times) {
        IntStream.range(0, times).forEach(_ -> coverage.count(event.name()));
      }

      @Override
      public void blank(int shard) {
        replicas.remove(new Place(shard, node));
      }

      @Override
      public void suspended(int shard, Throwable cause) {
        coverage.count(
            EngineException.in(cause)
                .map(ofEngine -> ofEngine.isDamage() ? "store given up" : "engine failed")
                .orElse(DurableLog.isDamage(cause) ? "log given up" : "log failed"));
        check(i -> i.suspended(shard, node, cause));
        replicas.remove(new Place(shard, node));
      }

      @Override
      public void quarantined(int shard, Optional<String> place) {
        place.ifPresent(there -> coverage.count("log set aside"));
      }

      @Override
      public void failed(int shard, Throwable cause) {
        world.fail(
            new IllegalStateException(node + ": the replica of shard " + shard + " failed", cause));
      }
    };
  }

  StoreListener storeListener(String node, int shard) {
    return new StoreListener() {
      @Override
      public void applying(StateMachine state) {
        replicaOn(shard, node).ifPresent(replica -> check(i -> i.applying(shard, replica, state)));
      }

      @Override
      public void applied(long firstIndex, long lastIndex, StateMachine state) {
        check(i -> i.applied(shard, node, lastIndex, state));
      }

      @Override
      public void flushed(StateMachine state) {
        coverage.count("flush");
        check(i -> i.applied(shard, node, state.appliedIndex(), state));
      }

      @Override
      public void installed(StateMachine state) {
        coverage.count("snapshot installed");
        check(i -> i.applied(shard, node, state.appliedIndex(), state));
      }
    };
  }

  /** All faults and requests ended a while ago. */
  void ended() {
    check(Invariant::ended);
  }

  /** The identity of a node's replica, if it has one now. */
  Optional<NodeId> replicaOn(int shard, String node) {
    return Optional.ofNullable(replicas.get(new Place(shard, node)))
        .map(held -> held.core().self());
  }

  /** Another machine has taken over the directory of this one, which can't know that yet. */
  void supersede(String machine) {
    superseded.add(machine);
  }

  private List<Invariant> invariantsOf(String machine) {
    return superseded.contains(machine)
        ? invariants.stream()
            .map(each -> each instanceof NoIdentityTwice ? new SupersededDecidesNothing() : each)
            .toList()
        : invariants;
  }

  private void check(java.util.function.Consumer<Invariant> check) {
    check(invariants, check);
  }

  /** Ends the run with all invariants that this step breaks, each under its name. */
  private void check(List<Invariant> chosen, java.util.function.Consumer<Invariant> check) {
    if (!isWatching) {
      return;
    }
    List<String> broken = new ArrayList<>();
    for (Invariant invariant : chosen) {
      try {
        isChecking = true;
        check.accept(invariant);
      } catch (Invariant.BrokenInvariant e) {
        broken.add(invariant.getClass().getSimpleName() + ": " + e.getMessage());
      } finally {
        isChecking = false;
      }
    }
    if (!broken.isEmpty()) {
      world.fail(new AssertionError(String.join("\n", broken)));
    }
  }

  /** Whether an invariant is reading a replica's state. Such reads get no faults. */
  boolean isChecking() {
    return isChecking;
  }

  Coverage coverage() {
    return coverage;
  }

  /** The process of a node is gone, and all that it knew. */
  void died(String node) {
    replicas.keySet().removeIf(place -> place.node().equals(node));
  }

  /** Stops all checks, because the nodes were restored to an earlier state on purpose. */
  void stopWatching() {
    isWatching = false;
  }

  /** A node has lost its disk, or its memory if it has no other. */
  void forgotten(String node) {
    catalogs.forgotten(node);
  }

  @Override
  public Iterable<Invariant.Replica> of(int shard) {
    List<Invariant.Replica> found = new ArrayList<>();
    replicas.forEach((place, held) -> {
      if (place.shard() == shard) {
        found.add(new Invariant.Replica(held.core(), held.clock().getAsLong()));
      }
    });
    return found;
  }

  /** Counts whether the run removed writes from a log, and reported some of them as lost. */
  void countLosses() {
    if (ledgers.noted() > 0) {
      coverage.count("write removed");
    }
    if (ledgers.lost() > 0) {
      coverage.count("write lost");
    }
  }

  long committedCount(int shard) {
    return committed.count(shard);
  }
}
