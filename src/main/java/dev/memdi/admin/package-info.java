/**
 * The status and health of nodes and cluster, and the guard of operators' commands. Each node has
 * one {@link dev.memdi.admin.Administrator}, which queries the others.
 *
 * <pre>
 *   edge ─► GuardedAdministration ─► CatalogAdministration ─► AdministratorClient ─► Administrator
 *           permissions, audit log   drain, move, keyspaces,                         status, leadership,
 *                                    settings (in the catalog)                       stop, removal
 * </pre>
 */
@NullMarked
package dev.memdi.admin;

import org.jspecify.annotations.NullMarked;
