/**
 * The libraries that Redis adds to Lua: {@code cjson}, {@code cmsgpack}, {@code struct} and {@code
 * bit}.
 */
@NullMarked
package dev.memdi.lua.extension;

import org.jspecify.annotations.NullMarked;
