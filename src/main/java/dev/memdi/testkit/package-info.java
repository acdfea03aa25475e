/**
 * A cluster inside one JVM, for tests of applications that embed memdi. Its nodes can be stopped,
 * killed and restarted. {@link dev.memdi.testkit.EngineContract} checks a storage engine.
 *
 * <pre>
 *   MemdiTestKit ─┬─ node 0   each node is an actor system with its own Memdi;
 *                 ├─ node 1   they connect over loopback, on free ports
 *                 └─ node n
 * </pre>
 */
@NullMarked
package dev.memdi.testkit;

import org.jspecify.annotations.NullMarked;
