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

class GenerationFileTest {
  private static final List<CreatedKeyspace.InitialVoter> INITIAL_VOTERS =
      List.of(
          new CreatedKeyspace.InitialVoter(new NodeId("a", 31), "10.0.0.1:25521"),
          new CreatedKeyspace.InitialVoter(new NodeId("b", -1), "[::1]:2"));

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

  /** If power fails before they have bootstrapped the catalog, only these files name them. */
  @Test
  void initialVotersArePersistedUntilTheNodeIsInAClusterAgain() {
    MemoryFile file = new MemoryFile();
    new GenerationFile(Optional.of(file), PersistedGeneration.FIRST).moveTo(2, INITIAL_VOTERS);

    PersistedGeneration found = PersistedGeneration.read(file, ClusterCatalog.NONE);
    assertThat(found).isEqualTo(new PersistedGeneration(2, List.of(0), INITIAL_VOTERS));

    new GenerationFile(Optional.of(file), found).forgetInitialVoters();
    assertThat(PersistedGeneration.read(file, ClusterCatalog.NONE))
        .isEqualTo(new PersistedGeneration(2, List.of(0), List.of()));
  }
}
