package dev.memdi.catalog.rebuild;

import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.CreatedKeyspace;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the generation of the catalog that this node has accepted. It is on disk before it counts.
 */
final class GenerationFile {
  private static final Logger LOG = LoggerFactory.getLogger(GenerationFile.class);

  private final Optional<CatalogFile> file;
  private PersistedGeneration persisted;

  /**
   * @param file empty if the node has no disk
   * @param persisted the content from its earlier runs
   */
  GenerationFile(Optional<CatalogFile> file, PersistedGeneration persisted) {
    this.file = file;
    this.persisted = persisted;
  }

  PersistedGeneration persisted() {
    return persisted;
  }

  int number() {
    return persisted.generation();
  }

  /** Returns false if the file can't be written. Then the node stays in the earlier generation. */
  boolean moveTo(int later, List<CreatedKeyspace.InitialVoter> initialVoters) {
    try {
      write(persisted.movedTo(later, initialVoters));
      LOG.info("the catalog was rebuilt: following generation {}", later);
      return true;
    } catch (IOException e) {
      LOG.error("can't store that the catalog was rebuilt, so this node does not follow it", e);
      return false;
    }
  }

  /** Records that the node has deleted all earlier generations. */
  void forgetEarlier() {
    forget(
        new PersistedGeneration(number(), List.of(), persisted.initialVoters()),
        "deleted generations");
  }

  /** Records that the node is in a cluster again, which may agree on other initial voters. */
  void forgetInitialVoters() {
    forget(persisted.withoutInitialVoters(), "initial voters");
  }

  private void forget(PersistedGeneration shorter, String what) {
    if (!shorter.equals(persisted)) {
      try {
        write(shorter);
      } catch (IOException e) {
        LOG.warn("can't remove the {} from the catalog's generation file", what, e);
      }
    }
  }

  private void write(PersistedGeneration next) throws IOException {
    if (file.isPresent()) {
      file.get().write(next.toBytes());
    }
    persisted = next;
  }
}
