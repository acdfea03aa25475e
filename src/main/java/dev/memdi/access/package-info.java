/**
 * Users and their permissions. Users authenticate with a secret, and have roles. A role is a list
 * of grants, such as {@code read,write default/orders:}. The guards in {@code routing.guard} and
 * {@code admin} check every request against them, whatever its protocol.
 *
 * <pre>
 *   edge ──secret──► Access ──► Caller ──► User ──► Grants
 *     └──request──► GuardedRouter, GuardedAdministration
 * </pre>
 */
@NullMarked
package dev.memdi.access;

import org.jspecify.annotations.NullMarked;
