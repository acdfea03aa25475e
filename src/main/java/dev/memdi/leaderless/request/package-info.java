/** Classifies the requests of a partition, and executes or forwards them. */
@NullMarked
package dev.memdi.leaderless.request;

import org.jspecify.annotations.NullMarked;
