/**
 * Operators' commands that change the catalog: drain, move, remove, create a keyspace, change a
 * setting.
 */
@NullMarked
package dev.memdi.catalog.command;

import org.jspecify.annotations.NullMarked;
