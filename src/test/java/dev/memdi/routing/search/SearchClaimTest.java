package dev.memdi.routing.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import org.junit.jupiter.api.Test;

class SearchClaimTest {
  private final MemoryAccount account = Accounts.cappedAt(400_000);

  @Test
  void rowsThatCannotWaitAreRefusedOnlyBesideOthersAndFarAboveTheLimit() {
    SearchClaim lone = new SearchClaim(account);
    SearchClaim other = new SearchClaim(account);

    assertThat(lone.add(1_000_000)).isTrue();
    assertThat(other.add(10_000)).as("a small one").isTrue();
    assertThat(other.add(10_000)).isFalse();

    lone.close();
    other.close();
    assertThat(other.add(1_000_000)).as("a late one").isTrue();
    assertThat(account.child(Use.SEARCHES).used()).isZero();
  }
}
