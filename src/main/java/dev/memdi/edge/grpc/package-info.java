/**
 * The gRPC port. {@code server} has connections and the life of a call, and {@code call} has what a
 * service is written with. The other packages are services.
 */
@NullMarked
package dev.memdi.edge.grpc;

import org.jspecify.annotations.NullMarked;
