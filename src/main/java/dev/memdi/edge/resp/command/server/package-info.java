/** Redis commands on the connection, the server and the cluster. */
@NullMarked
package dev.memdi.edge.resp.command.server;

import org.jspecify.annotations.NullMarked;
