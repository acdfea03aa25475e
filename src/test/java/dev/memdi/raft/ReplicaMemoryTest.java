package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.memory.Use;
import org.junit.jupiter.api.Test;

class ReplicaMemoryTest {
  private static final long MIB = 1 << 20;

  private final MemoryAccount account =
      new MemoryAccount(new MemoryRules(256 * MIB, 112 * MIB, MemoryRules.NO_CAP), (_, _) -> {});
  private final ReplicaMemory memory = new ReplicaMemory(account);

  @Test
  void delayedBurstsStayWithinTheLimitForRequests() {
    for (int i = 0; i < 1000 && memory.canDelay(MIB); i++) {
      memory.delayed.set(memory.delayed.bytes() + MemoryAccount.sizeOf(MIB));
    }

    long limit = account.child(Use.REQUESTS).limit();
    assertThat(memory.delayed.bytes()).isBetween(limit - 2 * MIB, limit);
  }

  @Test
  void smallBurstsMayWaitWhileOtherRequestsHoldAllMemory() {
    account.reserve(Use.REQUESTS).set(200 * MIB);

    assertThat(memory.canDelay(MIB / 16)).isTrue();
    assertThat(memory.canDelay(2 * MIB)).isFalse();
  }

  @Test
  void headOfASnapshotIsPaidUntilTheReplicaEnds() {
    memory.countSnapshotHead(9 * MIB);
    assertThat(account.child(Use.SNAPSHOTS).used()).isEqualTo(9 * MIB);

    memory.close();
    assertThat(account.child(Use.SNAPSHOTS).used()).isZero();
  }
}
