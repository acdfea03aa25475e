package dev.memdi.node.storage;

import dev.memdi.catalog.entry.CatalogFile;

/**
 * What a node with a disk keeps of the catalog besides its replica.
 *
 * @param copy the whole catalog, as the node last knew it
 * @param generation which generation it takes part in
 */
public record CatalogFiles(CatalogFile copy, CatalogFile generation) {}
