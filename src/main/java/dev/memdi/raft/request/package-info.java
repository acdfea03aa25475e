/**
 * A leader's knowledge of forwarded writes: which followers answer them, and which reads must wait.
 */
@NullMarked
package dev.memdi.raft.request;

import org.jspecify.annotations.NullMarked;
