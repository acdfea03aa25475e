/**
 * The server of the Redis protocol: connections, pipelining and shutdown. It translates commands to
 * {@link dev.memdi.api.Operation} and each {@link dev.memdi.api.Outcome} to a reply, and has no
 * store logic.
 *
 * <pre>
 *   bytes ─► Connection ─► protocol.RequestQueue: the parsed requests of a client, in order
 *                ▼
 *            CommandPipeline.startBatch: as many requests as fit into one batch
 *                │  dispatch.CommandDispatcher: name → Command → checks → Plan
 *                │  command.*: the command's own code, such as SetCommand, makes that plan
 *                ├─ a read that this node may answer from its own state: replied at once
 *                ▼
 *            CommandBatch, BatchExecution: the steps of the other commands, grouped by shard
 *                │ one Operation for each shard          ▲ one Outcome for each
 *                ▼                                       │
 *            routing's Router ───────────────────────────┘
 *                ▼
 *   bytes ◄─ PipelineReplies.finishBatch: the replies, in the order of the requests;
 *            sent when the thread has processed the input of all its connections
 * </pre>
 *
 * <p>A connection executes one batch at a time, and requests that arrive in the meantime form the
 * next one. So commands on one key take effect in the order in which they were sent, and a pipeline
 * costs one message for each shard.
 *
 * <p>Each package below this one imports only those after it: {@code command}, {@code dispatch},
 * {@code pubsub} and {@code cluster}, {@code client}, {@code plan}, {@code protocol}.
 */
@NullMarked
package dev.memdi.edge.resp;

import org.jspecify.annotations.NullMarked;
