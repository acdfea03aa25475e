package dev.memdi.api;

import java.util.List;

/**
 * Whether the cluster's catalog can be changed, and which version each node has cached.
 *
 * @param answers whether its shard has a leader
 * @param generation the generation of this node's catalog: a rebuilt one has a higher number
 * @param copies the cached catalogs of all nodes that answer, the newest first
 * @param silent the nodes that did not answer
 */
@Internal
public record CatalogState(
    boolean answers, int generation, List<Copy> copies, List<String> silent) {
  public CatalogState {
    copies = List.copyOf(copies);
    silent = List.copyOf(silent);
  }

  /**
   * A node's cached catalog.
   *
   * @param revision that of the last change that it has; 0 if the node has cached nothing
   */
  public record Copy(String node, int generation, long revision) {}
}
