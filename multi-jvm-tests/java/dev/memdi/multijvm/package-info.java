/**
 * What real node processes do when they are killed, stopped, cut off, restarted, taken in and taken
 * out while clients work. Each test ends with the same two questions: is the history of what the
 * clients saw linearizable, and is every acknowledged write still there?
 *
 * <pre>
 *   test ── RealCluster ── Node ── a process: kill, pause, terminate, start again
 *     │         ├── Wiring ── Wire ── what a node sends to another, until it is cut
 *     │         └── Disks ── where nodes keep their logs, if they do
 *     └──── HttpClients ── HttpMapping ── operations as requests, answers as outcomes
 *               ├── ClientThrottle, FailedRequests ── how fast they work, and which failures are excused
 *               └── WriteOnceKeys ── keys that were written once and have to stay, read as ManyKeys
 * </pre>
 *
 * What the processes wrote stays in {@code target/multi-jvm/<test>} if the test failed.
 */
@NullMarked
package dev.memdi.multijvm;

import org.jspecify.annotations.NullMarked;
