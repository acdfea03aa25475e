/** What a gRPC service is written with: its calls, what each gets, and how it fails. */
@NullMarked
package dev.memdi.edge.grpc.call;

import org.jspecify.annotations.NullMarked;
