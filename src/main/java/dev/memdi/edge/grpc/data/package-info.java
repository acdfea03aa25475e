/**
 * The gRPC services for keys: {@code KeyValue} at any node, and {@code Storage} for one replica.
 */
@NullMarked
package dev.memdi.edge.grpc.data;

import org.jspecify.annotations.NullMarked;
