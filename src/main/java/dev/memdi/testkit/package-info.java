/**
 * A cluster inside one JVM, for tests. Its nodes can be stopped, killed, restarted and isolated.
 * {@link dev.memdi.testkit.MemdiCluster} is its JUnit extension, and the only class that needs
 * JUnit or Pekko's actor test kit. {@link dev.memdi.testkit.EngineContract} checks a storage
 * engine.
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
