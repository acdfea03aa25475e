/** The connections of gRPC clients, the life of a call, and the standard services. */
@NullMarked
package dev.memdi.edge.grpc.server;

import org.jspecify.annotations.NullMarked;
