/**
 * The HTTP server: translates requests to {@link dev.memdi.api.Operation} and each {@link
 * dev.memdi.api.Outcome} to a response. It has no store logic. {@code RouteTable} lists all routes,
 * and {@code Problem} maps every refusal to a response. A key in a path is one percent-encoded
 * segment and may hold any bytes.
 *
 * <pre>
 *   server   HttpServer ─► ConnectionStreams ─► RequestPipeline ─► HttpDispatcher
 *   route    the parts that all routes use: RequestContext, Responses, Problem
 *   data     routes for keys ──────────────► GuardedRouter
 *   watch    the stream of changes ────────► GuardedRouter
 *   admin    routes for operators, console ► Administration
 * </pre>
 *
 * <p>The stream of a connection runs on the threads of the data path ({@code memdi-dispatcher}),
 * which may also serve its channel. So a handler must not block; longer work runs on {@code
 * HttpBackend.executor}.
 *
 * <p>{@code HeaderAuthentication} identifies the caller of a request. The route then gets a {@code
 * GuardedServices}, which does only what this caller may do.
 *
 * <p>On shutdown, the server drains ({@code ServerDrain}) and then terminates ({@code
 * HttpServer.terminate}). {@code RequestPipeline} ends each connection, and {@code ShutdownSignal}
 * ends whatever still waits for a client.
 *
 * <p>Terms:
 *
 * <ul>
 *   <li><em>route</em>: a method and a path template
 *   <li><em>problem</em>: an error response. Its outcome is {@code refused} if the operation was
 *       not executed, and {@code unknown} if it may have been.
 *   <li><em>position</em>: the first revision of a shard that a watch has not seen
 *   <li><em>resume token</em>: the positions of all shards, as text
 * </ul>
 */
@NullMarked
package dev.memdi.edge.http;

import org.jspecify.annotations.NullMarked;
