package dev.memdi.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OpenFilesTest {
  private long open = 100;
  private int counted;
  private final OpenFiles files =
      new OpenFiles(
          300,
          () -> {
            counted++;
            return open;
          });

  /** A client connects, which takes a file, and is closed at once if it may not stay. */
  private boolean connect() {
    open++;
    boolean stays = files.haveCapacityForClient();
    open -= stays ? 0 : 1;
    return stays;
  }

  @Test
  void clientsLeaveAReserve() {
    int clients = 0;
    while (connect()) {
      clients++;
    }
    assertThat(clients).isEqualTo(300 - 100 - 64);
    assertThat(counted).as("counting is not cheap").isLessThan(12);

    open--;
    assertThat(connect()).isTrue();
    assertThat(connect()).isFalse();
  }

  @Test
  void whatTheNodeOpensMeanwhileCounts() {
    assertThat(connect()).isTrue();
    open += 40;
    while (connect()) {}
    assertThat(open).isEqualTo(300 - 64);
  }
}
