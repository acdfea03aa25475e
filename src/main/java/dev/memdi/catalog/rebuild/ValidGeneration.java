package dev.memdi.catalog.rebuild;

import dev.memdi.catalog.entry.CreatedKeyspace;
import java.util.List;

/**
 * The generation of the catalog that this node has to take part in. The node deletes its replicas
 * of earlier ones.
 *
 * @param initialVoters the processes that found it, if it is new
 */
public record ValidGeneration(
    PersistedGeneration note, List<CreatedKeyspace.InitialVoter> initialVoters) {
  public ValidGeneration {
    initialVoters = List.copyOf(initialVoters);
  }
}
