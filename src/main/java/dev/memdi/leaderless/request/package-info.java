/** Coordinates the requests of clients on a partition. */
@NullMarked
package dev.memdi.leaderless.request;

import org.jspecify.annotations.NullMarked;
