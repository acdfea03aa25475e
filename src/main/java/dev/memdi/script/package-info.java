/** Runs Lua scripts and functions on keys. It never runs in a state machine. */
@NullMarked
package dev.memdi.script;

import org.jspecify.annotations.NullMarked;
