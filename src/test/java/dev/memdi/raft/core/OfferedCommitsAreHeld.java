package dev.memdi.raft.core;

import java.util.Collection;

/**
 * A majority has stored each entry that a follower commits by itself. With {@code sync}, only disks
 * count. Voters that are down or have a suspect log are excused.
 */
final class OfferedCommitsAreHeld implements CoreInvariant {
  private final Collection<Host> hosts;
  private final Offers offers = new Offers();

  OfferedCommitsAreHeld(Collection<Host> hosts) {
    this.hosts = hosts;
  }

  @Override
  public void stepped(Host host, RaftCore before, Input input, StepResult step) {
    offers.record(step);
    if (Offers.isCommitByOffer(before, input, step)) {
      RaftCore core = step.next();
      CoreInvariant.require(
          offers.isHeld(
              core,
              id -> hosts.stream().noneMatch(voter -> voter.id.equals(id) && lacks(voter, core))),
          this,
          "%s commits %d, which is stored by less than a majority",
          host.id,
          core.commit());
    }
  }

  private static boolean lacks(Host voter, RaftCore follower) {
    boolean sync = !follower.parameters().inMemory() && !voter.disk.isLagging();
    return voter.core().tailState() instanceof TailState.Complete
        && !Offers.hasCommitOf(follower, sync ? voter.disk.state().log() : voter.core().log());
  }
}
