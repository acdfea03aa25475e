package dev.memdi.edge.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.memory.HeapGuard;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
  void largeBodyIsRefusedWhileTheHeapIsNearlyFull() {
    String value = "x".repeat(200_000);
    HeapGuard guard = ClientMemory.of(system(), settings().get()).guard();
    guard.collected(95, 100, true);
    Answer refused = put("/kv/k", value);
    guard.collected(0, 100, true);

    assertThat(refused.text()).contains("the memory for request bodies");
    put("/kv/k", value).is(201);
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
