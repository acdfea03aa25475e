/** A replica's part in blocking commands: it tells nodes when a key that they wait for changes. */
@NullMarked
package dev.memdi.store.waiting;

import org.jspecify.annotations.NullMarked;
