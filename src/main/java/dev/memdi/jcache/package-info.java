/**
 * A provider of JCache (JSR-107) that stores caches in memdi. Only applications that use it need
 * {@code javax.cache:cache-api}.
 *
 * <pre>
 *   MemdiCachingProvider ─ MemdiCaches ─ MemdiCache ─ EntryChanges ─ StoredEntries ─ KeyValues
 *                                                     compare-and-set
 * </pre>
 */
@NullMarked
package dev.memdi.jcache;

import org.jspecify.annotations.NullMarked;
