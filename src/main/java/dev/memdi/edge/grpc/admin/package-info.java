/**
 * The gRPC services for operators: {@code Membership} and {@code Replication}. They use only the
 * caller's guarded administration and routers, which check permissions and write the audit log.
 */
@NullMarked
package dev.memdi.edge.grpc.admin;

import org.jspecify.annotations.NullMarked;
