package dev.memdi.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.Accounts;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.Intake;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.testing.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptMemoryTest {
  private static final String KEEPS_8_MB =
      "local t = {} for i = 1, 80 do t[i] = string.rep('x', 100000) end return #t";
  private static final String DROPS_8_MB =
      "local s for i = 1, 80 do s = string.rep('x', 100000) end return #s";

  private final ScriptedShard shard = new ScriptedShard();
  private final ChildAccount scripts = shard.account().child(Use.SCRIPTS);

  @Test
  void scriptWaitsForItsTurnOnlyIfItKeepsMuch() {
    Reservation other = Accounts.fill(shard.account(), Use.SCRIPTS);

    assertThat(shard.eval(DROPS_8_MB)).isEqualTo(":100000");
    assertThat(scripts.waits()).isZero();
    var large =
        CompletableFuture.supplyAsync(() -> shard.eval(KEEPS_8_MB), Thread::startVirtualThread);
    Await.that("the script to wait", () -> scripts.waits() > 0);
    other.close();

    assertThat(large.join()).isEqualTo(":80");
    assertThat(scripts.used()).isZero();
  }

  @Test
  void scriptBeyondItsLimitIsBusyWhileALoanLowersThat() {
    String keeps32Mb = KEEPS_8_MB.replace("80", "320");
    assertThat(shard.eval(keeps32Mb)).contains("raise memdi.limits.command-memory");

    shard.account().countLoan(() -> 0, () -> 1);
    assertThat(shard.eval(keeps32Mb)).startsWith("refused BUSY").contains("resharding");
  }

  @Test
  void scriptThatPublishesALargeMessageIsBusyDuringALoan() {
    String script = "return redis.pcall('publish', 'news', ('x'):rep(%d))";
    shard.account().countLoan(() -> 0, () -> Long.MAX_VALUE / 2);

    assertThat(shard.eval(script.formatted(700_000))).startsWith("refused BUSY");
    assertThat(shard.eval(script.formatted(600_000))).isEqualTo(":2");
  }

  @ParameterizedTest
  @CsvSource({
    // the argument's bytes, whether an edge of this node has paid for it, the reply
    "4000000, false, refused BUSY",
    "4000000, true,  refused BUSY",
    "4200000, false, refused BUSY",
    "4194304, true,  :80",
    "4200000, true,  :80",
  })
  void scriptUsesOnlyTheSpareCopiesThatAnEdgeHasPaidFor(int bytes, boolean isPaid, String reply) {
    MemoryAccount account = shard.account();
    account.reserve(Use.REQUESTS).set(isPaid ? Intake.costOf(bytes) : 0);
    account.reserve(Use.STATE).set(account.affordable() - (8 << 20));

    assertThat(shard.eval(KEEPS_8_MB, "x".repeat(bytes))).startsWith(reply);
  }

  @ParameterizedTest
  @CsvSource({
    // MiB: the heap, the script's own request, the writes of others, the margin
    "256,  30,  0,  0",
    "256,  30,  8,  8",
    "256,  30, 50, 19",
    "1024, 30, 50,  0",
  })
  void scriptInASmallHeapLeavesAMarginForOtherWrites(long heap, long own, long others, long mib) {
    var rules = new MemoryRules(heap << 20, heap << 18, MemoryRules.NO_CAP);
    var account = new MemoryAccount(rules, (_, _) -> {});
    account.reserve(Use.REQUESTS).set(own << 20);
    account.reserve(Use.REQUESTS).set(others << 19);
    account.reserve(Use.REPLICATION).set(others << 19);
    long free = account.affordable();
    var request = new ScriptRequest(List.of(), List.of(), false, 0, 0, 0, ScriptPermissions.ALL);

    long size = 0;
    try (var memory = new ScriptMemory(account, request)) {
      while (memory.resize(size + (1 << 20)) > size) {
        size += 1 << 20;
      }
    }

    assertThat((free - size) >> 20).isBetween(mib, mib + 3);
  }

  @Test
  void scriptIsRefusedOnlyWhileOthersHoldTheHeapThatItKeeps() {
    Reservation others = shard.account().reserve(Use.STATE);
    MemoryRules rules = shard.account().rules();
    others.set(rules.total() - rules.guarantee(Use.LOGS) - (4 << 20));

    assertThat(shard.eval("pcall(function() " + KEEPS_8_MB + " end)"))
        .startsWith("refused BUSY")
        .contains("memory for scripts");
    assertThat(shard.eval(DROPS_8_MB)).isEqualTo(":100000");
    assertThat(scripts.used()).isZero();

    others.close();
    assertThat(shard.eval(KEEPS_8_MB)).isEqualTo(":80");
  }
}
