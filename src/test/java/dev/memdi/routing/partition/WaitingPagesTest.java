package dev.memdi.routing.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitingPagesTest {
  private final MemoryAccount account = Accounts.ample();
  private final ChildAccount logs = account.child(Use.LOGS);
  private final WaitingPages waiting = new WaitingPages(account);
  private final Changes.Event event =
      new Changes.Event(
          Key.utf8("k"), new Revision(1), Optional.of(Bytes.wrap(new byte[100_000])), List.of());

  private Changes page(long from) {
    return new Changes(0, from, 9, false, List.of(event));
  }

  @Test
  void pagesOfOneWriteArePaidOnceUntilTheLastIsSent() {
    assertThat(waiting.keep(page(1))).isTrue();
    assertThat(waiting.keep(page(2))).isTrue();
    waiting.release(page(1));
    assertThat(logs.used()).isBetween(100_000L, 150_000L);

    waiting.release(page(2));
    assertThat(logs.used()).isZero();
  }

  @Test
  void pageIsDroppedWithoutMemory() {
    Reservation others = Accounts.fill(account, Use.LOGS);
    assertThat(waiting.keep(page(1))).isFalse();

    others.close();
    assertThat(logs.used()).isZero();
  }
}
