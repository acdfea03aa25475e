package dev.memdi.edge.http.data;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.HeapGuard;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import dev.memdi.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The bounds that only a body above the fixture's usual limits reaches. */
class LargeBodiesTest extends HttpEdgeFixture {
  @Override
  public LiveSettings settings() {
    return LiveSettings.of(
        ConfigFactory.parseString("memdi { node.http.port = 0, limits.value = 200KiB }"));
  }

  private static Result.Entry entry(String key, int bytes) {
    return new Result.Entry(
        Key.utf8(key), Bytes.wrap(new byte[bytes]), new Revision(1), Optional.empty());
  }

  private Answer restore(List<Result.Entry> page) {
    return send(request("POST", "/strings", CopyStream.pageBytes(page).array()));
  }

  @Test
  void refusalOfAPageNamesTheLoan() {
    MemoryAccount account = MemoryAccount.of(system());
    account.countLoan(() -> 0, () -> Long.MAX_VALUE / 2);
    try {
      int bytes =
          (int)
                  Math.max(
                      5 << 20, account.commandLimit(settings().get().limits().commandMemory()) / 3)
              + 1;
      assertThat(restore(List.of(entry("k", bytes))).is(429).text())
          .contains(MemoryAccount.LENT.message());
    } finally {
      account.countLoan(() -> 0, () -> 0);
    }
  }

  @Test
  void largeBodyIsRefusedWhileTheHeapIsNearlyFull() {
    String value = "x".repeat(200_000);
    HeapGuard guard = ClientMemory.of(system(), settings().get()).account().guard();
    guard.collected(95, 100, true);
    Answer refused = put("/kv/k", value);
    guard.collected(0, 100, true);

    assertThat(refused.text()).contains("the memory for request bodies");
    put("/kv/k", value).is(201);
  }

  private ChildAccount requests() {
    return MemoryAccount.of(system()).child(Use.REQUESTS);
  }

  private Answer putInPieces() {
    return send(
        request("PUT", "/kv/a", new byte[1])
            .PUT(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[150_000]))));
  }

  @Test
  void memoryOfABodyIsFreeAfterItsResponse() {
    putInPieces().is(201);
    Await.that("the memory is free", () -> requests().used() == 0);
  }

  @Test
  void refusedBodyFreesItsMemoryWhileItsClientStillSends() throws IOException {
    String head = "PUT /kv/b HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n";
    String chunk = "%x\r\n%s\r\n".formatted(150_000, "x".repeat(150_000));
    try (Socket upload = connect()) {
      upload.getOutputStream().write((head + chunk).getBytes(US_ASCII));
      Await.that("the chunk has arrived", () -> requests().used() >= 300_000);

      upload.getOutputStream().write(chunk.repeat(20).getBytes(US_ASCII)); // over the limit

      Await.that("the memory is free", () -> requests().used() < 200_000);
      assertThat(upload.getInputStream().available()).as("bytes of an answer").isZero();
    }
  }

  @Test
  void bodyWaitsInItsSocketWhileSmallRequestsPass() throws Exception {
    Await.that("earlier requests have ended", () -> requests().used() == 0);
    long waits = requests().waits();
    Reservation others = Accounts.fill(MemoryAccount.of(system()), Use.REQUESTS);
    CompletableFuture<Answer> upload;
    try {
      upload = CompletableFuture.supplyAsync(this::putInPieces, Thread::startVirtualThread);
      Await.that("the upload waits", () -> requests().waits() > waits);

      get("/kv/a").is(404);
      assertThat(requests().used() - others.bytes()).isLessThan(20_000);
    } finally {
      others.close();
    }
    upload.get().is(201);
  }

  @Test
  void pageOfARestoreIsBoundedInItsEntries() {
    assertThat(restore(Collections.nCopies(4097, entry("k", 1))).is(413).text())
        .contains("more than 4096 entries");
  }

  @Test
  void noShardRestoresItsPartOfAPageWithAValueOverTheLimit() {
    restore(List.of(entry("c", 1), entry("d", 300_000))).is(413);

    get("/kv/c").is(404);
  }
}
