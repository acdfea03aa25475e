package dev.memdi.raft.core;

import dev.memdi.api.Burst;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Clients write to and read from any host that considers itself leader. */
final class SimulatedClients {
  private final CoreSimulation world;
  private final Random random;
  private final int gap;
  private int writes;

  SimulatedClients(CoreSimulation world) {
    this.world = world;
    this.random = world.random;
    this.gap = random.nextBoolean() ? 20 : 300;
  }

  void begin() {
    world.after(
        1 + random.nextInt(gap),
        () -> {
          for (Host host : List.copyOf(world.hosts.values())) {
            if (host.core().isLeader()) {
              ask(host);
            }
          }
          begin();
        });
  }

  private void ask(Host leader) {
    if (random.nextInt(3) > 0) {
      List<Burst> bursts = new ArrayList<>();
      for (int i = 0; i <= random.nextInt(3); i++) {
        bursts.add(Given.burst(1 + random.nextInt(3), "write %d".formatted(writes++)));
      }
      // any host may be asked: also a learner, the leader itself, or no member at all
      List<NodeId> asked =
          world.hosts.values().stream()
              .filter(_ -> random.nextInt(3) == 0)
              .map(host -> host.id)
              .toList();
      boolean defers = random.nextBoolean();
      leader.tell(new Input.Propose(bursts, asked, defers, List.of()));
      if (defers) {
        world.after(1 + random.nextInt(10), leader, host -> host.tell(new Input.SendDeferred()));
      }
    }
    if (random.nextInt(2) > 0) {
      leader.tell(Inputs.read(world.nextToken()));
    }
  }

  /**
   * There is one leader, its members are all voters, as many as may be, and they have caught up.
   */
  boolean isAllWell() {
    List<Host> leaders =
        world.hosts.values().stream().filter(host -> host.core().isLeader()).toList();
    if (leaders.size() != 1) {
      return false;
    }
    RaftCore core = leaders.getFirst().core();
    Role.Leader role = (Role.Leader) core.role();
    long available =
        world.hosts.values().stream()
            .filter(host -> !core.configuration().barred().contains(host.id))
            .count();
    return core.commit() >= role.firstIndex()
        && core.configuration().voterCount() >= Math.min(3, available)
        && role.snapshot() instanceof Role.SnapshotState.None
        && core.configuration().members().stream()
            .allMatch(member -> member.voter() && hasCaughtUp(member, core));
  }

  private boolean hasCaughtUp(Member member, RaftCore leader) {
    return Optional.ofNullable(world.hosts.get(member.id().name()))
        .filter(host -> host.id.equals(member.id()))
        .filter(host -> host.core().term() == leader.term())
        .filter(host -> host.machine.state().index() >= leader.commit() - 12)
        .isPresent();
  }
}
