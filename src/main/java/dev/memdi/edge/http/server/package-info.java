/** The HTTP server: sockets, connections, authentication and the dispatch of requests to routes. */
@NullMarked
package dev.memdi.edge.http.server;

import org.jspecify.annotations.NullMarked;
