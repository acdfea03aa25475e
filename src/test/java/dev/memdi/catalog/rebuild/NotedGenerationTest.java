package dev.memdi.catalog.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NotedGenerationTest {
  private static final List<CreatedKeyspace.Founder> FOUNDERS =
      List.of(
          new CreatedKeyspace.Founder(new NodeId("a", 31), "10.0.0.1:25521"),
          new CreatedKeyspace.Founder(new NodeId("b", -1), "[::1]:2"));

  private static final class MemoryFile implements CatalogFile {
    private Bytes content = Bytes.EMPTY;

    @Override
    public Bytes read() {
      return content;
    }

    @Override
    public void write(Bytes next) {
      content = next;
    }
  }

  /** When power fails before they have founded the catalog, only the notes know of them. */
  @Test
  void foundersAreNotedUntilTheNodeIsInAClusterAgain() {
    MemoryFile file = new MemoryFile();
    new NotedGeneration(Optional.of(file), GenerationNote.FIRST).moveTo(2, FOUNDERS);

    GenerationNote found = GenerationNote.read(file, ClusterCatalog.NONE);
    assertThat(found).isEqualTo(new GenerationNote(2, List.of(0), FOUNDERS));

    new NotedGeneration(Optional.of(file), found).forgetFounders();
    assertThat(GenerationNote.read(file, ClusterCatalog.NONE))
        .isEqualTo(new GenerationNote(2, List.of(0), List.of()));
  }
}
