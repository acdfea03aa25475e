package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.admin.StoredData;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Finding;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Siblings;
import dev.memdi.durable.Note;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each call of {@link #start} is a new process on the same disk. */
class UnusedDataTest implements Note, UnusedData.Logs {
  private String noted = "";
  private final List<String> done = new ArrayList<>();
  private final List<String> withoutStores = new ArrayList<>();
  private boolean failing;

  @Override
  public String read() {
    return noted;
  }

  @Override
  public void write(String text) {
    noted = text;
  }

  @Override
  public void delete(String keyspace) throws IOException {
    work("delete " + keyspace);
  }

  @Override
  public void markStale(String keyspace) throws IOException {
    work("mark " + keyspace);
  }

  private void work(String what) throws IOException {
    if (failing) {
      throw new IOException("the disk is full");
    }
    done.add(what);
  }

  private UnusedData start(String name, Durability durability) throws IOException {
    LeaderlessKeyspace keyspace =
        new LeaderlessKeyspace(name, 0, durability, Ack.ONE, Consistency.ONE, Siblings.HIDDEN, 3);
    UnusedData data =
        new UnusedData(this, this, withoutStores::add, List.of(keyspace), Runnable::run);
    data.resumeDrops();
    return data;
  }

  @Test
  void typoInTheNameDeletesNothingAndIsReported() throws IOException {
    noted = "carts"; // as release 0.1.0 wrote it

    UnusedData wrong = start("crats", Durability.SYNC);

    assertThat(wrong.stored()).isEqualTo(new StoredData(List.of("crats"), List.of("carts")));
    assertThat(wrong.findings())
        .extracting(Finding::text)
        .singleElement()
        .asString()
        .contains("keyspace carts has data on disk", "memdi keyspace drop carts");
    assertThat(start("carts", Durability.SYNC).stored().unused()).containsExactly("crats");
    assertThat(done).isEmpty();
    assertThat(withoutStores).isEmpty();
  }

  @Test
  void logsAreMarkedAsStaleAfterALifeInMemory() throws IOException {
    start("carts", Durability.SYNC);
    assertThat(start("carts", Durability.MEMORY).findings()).hasSize(1);
    start("other", Durability.MEMORY);
    failing = true;
    assertThatThrownBy(() -> start("carts", Durability.SYNC)).hasMessage("the disk is full");
    failing = false;

    assertThat(start("carts", Durability.SYNC).findings()).isEmpty();
    start("carts", Durability.SYNC);

    assertThat(done).containsExactly("mark carts");
  }

  @Test
  void dropDeletesOnlyUnusedData() throws IOException {
    start("carts", Durability.SYNC);
    UnusedData data = start("lists", Durability.SYNC);

    List.of("lists", "", "carts", "carts").forEach(data::dropUnused);

    assertThat(done).containsExactly("delete carts");
    assertThat(withoutStores).containsExactly("carts");
    assertThat(data.findings()).isEmpty();
    assertThat(noted).isEqualTo("lists");
  }

  @Test
  void interruptedDropEndsBeforeTheKeyspaceReturns() throws IOException {
    start("carts", Durability.SYNC);
    UnusedData data = start("carts", Durability.MEMORY);
    failing = true;
    data.dropUnused("carts");
    failing = false;
    assertThat(data.stored().unused()).containsExactly("carts");
    String interrupted = noted;

    start("carts", Durability.SYNC);
    start("carts", Durability.SYNC);
    assertThat(done).containsExactly("delete carts");

    noted = interrupted;
    assertThat(start("carts", Durability.MEMORY).stored()).isEqualTo(StoredData.NONE);
    assertThat(done).containsExactly("delete carts", "delete carts");
    assertThat(withoutStores).containsExactly("carts", "carts");
  }
}
