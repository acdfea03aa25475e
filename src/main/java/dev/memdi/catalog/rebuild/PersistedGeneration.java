package dev.memdi.catalog.rebuild;

import dev.memdi.api.Bytes;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The generation of the catalog that a node has accepted, as it is stored on disk.
 *
 * @param generation the latest that it has accepted. It takes part in no earlier one.
 * @param earlier generations of which the node may still have a log, which it has to delete
 * @param initialVoters those that the generation was to have, until the node starts again
 */
public record PersistedGeneration(
    int generation, List<Integer> earlier, List<CreatedKeyspace.InitialVoter> initialVoters) {
  /** The state of a node that knows of no rebuilt catalog. */
  public static final PersistedGeneration FIRST = new PersistedGeneration(0, List.of(), List.of());

  private static final Logger LOG = LoggerFactory.getLogger(PersistedGeneration.class);
  private static final String GENERATION = "generation";
  private static final String EARLIER = "earlier";
  private static final String INITIAL_VOTERS = "founders";

  public PersistedGeneration {
    earlier = List.copyOf(earlier);
    initialVoters = List.copyOf(initialVoters);
  }

  PersistedGeneration movedTo(int later, List<CreatedKeyspace.InitialVoter> itsVoters) {
    return new PersistedGeneration(
        later,
        Stream.concat(earlier.stream(), Stream.of(generation)).distinct().toList(),
        itsVoters);
  }

  PersistedGeneration withoutInitialVoters() {
    return new PersistedGeneration(generation, earlier, List.of());
  }

  Bytes toBytes() {
    return CatalogEntry.EMPTY
        .with(GENERATION, Integer.toString(generation))
        .with(EARLIER, earlier.stream().map(String::valueOf).collect(Collectors.joining(",")))
        .with(INITIAL_VOTERS, CreatedKeyspace.InitialVoter.text(initialVoters))
        .toBytes();
  }

  /**
   * Reads the file of the node's earlier runs. If it is damaged, the node takes part in the
   * generation of its cached catalog.
   */
  public static PersistedGeneration read(CatalogFile file, ClusterCatalog cached) {
    try {
      Bytes content = file.read();
      return content.isEmpty() ? FIRST : parse(CatalogEntry.parse(content));
    } catch (IOException | IllegalArgumentException e) {
      LOG.error("the catalog's generation file is damaged: {}", e.getMessage());
      return new PersistedGeneration(cached.generation(), List.of(), List.of());
    }
  }

  private static PersistedGeneration parse(CatalogEntry entry) {
    return new PersistedGeneration(
        Integer.parseInt(entry.field(GENERATION)),
        entry.list(EARLIER).stream().map(Integer::valueOf).toList(),
        CreatedKeyspace.InitialVoter.list(entry.field(INITIAL_VOTERS)));
  }
}
