/**
 * Executes the operators' commands that change the catalog: drain, move, remove, keyspaces,
 * settings. {@link dev.memdi.catalog.command.CatalogAdministration#execute} dispatches them, and
 * each reads and writes through a {@code CatalogClient}.
 */
@NullMarked
package dev.memdi.catalog.command;

import org.jspecify.annotations.NullMarked;
