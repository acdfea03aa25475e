/** The Raft log as an immutable value: entries, payloads and configurations. */
@NullMarked
package dev.memdi.raft.core.log;

import org.jspecify.annotations.NullMarked;
