package dev.memdi.recovery.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.recovery.archive.store.ArchiveStore.Stored;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What every store does. */
abstract class ArchiveStoreContract {
  /** Opens the target with that name. Nothing was written there before. */
  abstract ArchiveStore open(String target) throws IOException;

  static Bytes random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  static Bytes read(ArchiveStore store, String name) throws IOException {
    try (InputStream in = store.read(name)) {
      return Bytes.wrap(in.readAllBytes());
    }
  }

  @Test
  void objectIsCreatedOnlyOnce() throws IOException {
    try (ArchiveStore store = open("once")) {
      Bytes content = random(3_000_000);
      store.create("a/b c+d", content);

      assertThatThrownBy(() -> store.create("a/b c+d", Bytes.utf8("other")))
          .isInstanceOf(ArchiveStore.ExistsException.class)
          .hasMessageContaining(store.locate("a/b c+d"));
      try (InputStream in = store.read("a/b c+d")) {
        assertThat(in.read()).isEqualTo(content.at(0) & 0xFF); // and is closed early
      }
      assertThat(read(store, "a/b c+d")).isEqualTo(content);
    }
  }

  @Test
  void oneOfSeveralWritersWins() throws Exception {
    try (ArchiveStore store = open("race");
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Bytes>> writers =
          IntStream.range(0, 6)
              .<Callable<Bytes>>mapToObj(i ->
                  () -> {
                    store.create("log/1", random(1000 + i));
                    return random(1000 + i);
                  })
              .toList();

      assertThat(threads.invokeAll(writers))
          .filteredOn(it -> it.state() == Future.State.SUCCESS)
          .extracting(Future::resultNow)
          .containsExactly(read(store, "log/1"));
    }
  }

  @Test
  void listHasAllBelowThePrefixInOrder() throws IOException {
    try (ArchiveStore store = open("list");
        ArchiveStore neighbour = open("list2")) {
      assertThat(store.list("")).isEmpty();
      neighbour.create("a/0", Bytes.EMPTY);
      for (String name : List.of("b", "a/x/2", "a-1", "a/1", "ab/3")) {
        store.create(name, Bytes.utf8(name));
      }

      assertThat(store.list("a/")).containsExactly(new Stored("a/1", 3), new Stored("a/x/2", 5));
      assertThat(store.list(""))
          .extracting(Stored::name)
          .containsExactly("a-1", "a/1", "a/x/2", "ab/3", "b");
      assertThat(store.list("c/")).isEmpty();
      assertThat(read(neighbour, "a/0")).isEqualTo(Bytes.EMPTY);
    }
  }

  @Test
  void deletedObjectIsMissing() throws IOException {
    try (ArchiveStore store = open("delete")) {
      store.create("a/1", Bytes.utf8("x"));
      store.delete("a/1");
      store.delete("a/1");
      store.delete("never/there");

      assertThat(store.list("")).isEmpty();
      assertThatThrownBy(() -> store.read("a/1"))
          .isInstanceOf(ArchiveStore.MissingException.class)
          .hasMessageContaining(store.locate("a/1"));
      store.create("a/1", Bytes.utf8("y"));
    }
  }
}
