/**
 * Tests of real node processes that are killed, stopped, isolated, restarted, added and removed
 * under load. Each test checks that the clients' history is linearizable, and that no acknowledged
 * write is lost.
 *
 * <pre>
 *   test ── RealCluster ── Node ── a process: kill, pause, terminate, restart
 *     │         ├── Wiring ── CuttableProxy ── the connections from one node to another
 *     │         └── Disks ── where nodes keep their logs, if they do
 *     └──── HttpClients ── HttpMapping ── operations to requests, responses to outcomes
 *               ├── ClientThrottle, FailedRequests ── the clients' speed; excused failures
 *               └── WriteOnceKeys ── keys that must stay as written, read with ManyKeys
 * </pre>
 *
 * If a test fails, the output of its processes stays in {@code target/multi-jvm/<test>}.
 */
@NullMarked
package dev.memdi.multijvm;

import org.jspecify.annotations.NullMarked;
