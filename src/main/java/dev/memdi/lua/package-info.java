/**
 * An interpreter of Lua 5.1 for scripts that nobody trusts. It knows nothing of the rest of memdi.
 *
 * <pre>
 *   text ─► LuaLexer ─► LuaParser ─► LuaChunk (a tree of Expression and Statement; immutable)
 *                                       │
 *   host ─► LuaState.call ─► LuaClosure ┴► LuaBuiltin ─► libraries, host
 *              └─ counts steps, bytes (LiveBytes) and depth
 * </pre>
 *
 * <p>{@link dev.memdi.lua.LuaValues} says how values look in Java. Chunks, builtins and read-only
 * tables are shared by all threads. Everything else belongs to one {@link dev.memdi.lua.LuaState}.
 */
@NullMarked
package dev.memdi.lua;

import org.jspecify.annotations.NullMarked;
