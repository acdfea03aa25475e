/** The libraries of Lua that Redis offers to scripts. None of them has input or output. */
@NullMarked
package dev.memdi.lua.library;

import org.jspecify.annotations.NullMarked;
