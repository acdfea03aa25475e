package dev.memdi.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.cli.client.NodeClient.RefusedException;
import dev.memdi.memory.MemoryAccount;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryTest {
  @Test
  void patienceDoesNotRunOutDuringALoan() {
    String lent = MemoryAccount.LENT.message();
    Iterator<IOException> failures =
        List.of(
                new RefusedException(429, false, lent),
                new Retry.LoanException(),
                new IOException("no answer"))
            .iterator();
    List<String> notices = new ArrayList<>();

    assertThatThrownBy(() ->
            new Retry(Duration.ZERO, notices::add)
                .run(() -> {
                  throw failures.next();
                }))
        .hasMessage("no answer");
    assertThat(notices).singleElement().asString().contains("resharding");
  }
}
