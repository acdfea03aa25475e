package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.durable.Note;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SnapshotOriginTest {
  private static final class Text implements Note {
    private String text = "";

    @Override
    public String read() {
      return text;
    }

    @Override
    public void write(String next) {
      text = next;
    }
  }

  private final SnapshotOrigin origin = new SnapshotOrigin(new Text());
  private final Note directory = new Text();

  @Test
  void snapshotsOfAnotherJournalFitOnlyThatOne() throws IOException {
    assertThat(origin.checkOwnPlugins()).isEmpty();
    assertThat(origin.checkOtherJournal()).isEmpty();

    assertThat(origin.checkOwnJournal(directory, () -> false)).isPresent();
    assertThat(origin.checkOwnPlugins()).isPresent();
    assertThat(origin.checkOtherJournal()).isEmpty();
  }

  @Test
  void snapshotsOfTheOwnJournalNeedItsDirectory() throws IOException {
    assertThat(origin.checkOwnJournal(directory, () -> false)).isEmpty();

    assertThat(origin.checkOtherJournal()).isPresent();
    assertThat(origin.checkOwnJournal(new Text(), () -> false)).isPresent();
    assertThat(origin.checkOwnJournal(directory, () -> false)).isEmpty();
  }
}
