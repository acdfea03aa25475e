package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.KeyspaceLayout;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.durable.Note;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LayoutNoteTest implements Note {
  private static final Keyspaces KEYSPACES = Keyspaces.single(8, Durability.SYNC);
  private static final KeyspaceShards INITIAL = KeyspaceShards.initial(KEYSPACES.byDefault());
  private static final NodeId NODE = new NodeId("a", 1);

  private String text = "";
  private boolean isDown;

  @Override
  public String read() {
    return text;
  }

  @Override
  public void write(String changed) throws IOException {
    if (isDown) {
      throw new IOException("the database is down");
    }
    text = changed;
  }

  private LayoutNote open() throws IOException {
    return new LayoutNote(this, KEYSPACES.layout(), false, Runnable::run);
  }

  @Test
  void noteWithoutReshardingHasTheReleasedFormat() throws IOException {
    LayoutNote note = open();
    note.save(CreatedKeyspaces.NONE.with(INITIAL, NODE));
    note.write();

    assertThat(text).isEqualTo("default:8:sync\nfalse");
  }

  @Test
  void generationsSurviveARestartAndStopEarlierReleases() throws IOException {
    CreatedKeyspaces resharded =
        CreatedKeyspaces.NONE.with(
            INITIAL.withLoading(Optional.of(new ShardGeneration(1024, 1))).switched(), NODE);
    LayoutNote note = open();
    isDown = true;
    note.save(resharded);
    assertThat(note.isDurable()).isFalse();
    isDown = false;
    note.save(resharded);

    assertThat(note.isDurable()).isTrue();
    assertThat(open().found())
        .isEqualTo(new LayoutNote.Content("default:8:sync", "false", resharded));
    KeyspaceLayout firstLine =
        KeyspaceLayout.parse(text.lines().findFirst().orElseThrow()).orElseThrow();
    assertThat(KEYSPACES.layout().breakWith(firstLine, "there", "here")).isPresent();
  }
}
