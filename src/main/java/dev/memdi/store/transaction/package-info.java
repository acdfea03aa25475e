/**
 * The values of two-phase commit between shards: its messages, locks and effects, and the table in
 * which a coordinator runs requests.
 */
@NullMarked
package dev.memdi.store.transaction;

import org.jspecify.annotations.NullMarked;
