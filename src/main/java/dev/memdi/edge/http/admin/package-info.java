/**
 * HTTP routes for operators, probes and the console. Their JSON is in {@code dev.memdi.admin.json}.
 */
@NullMarked
package dev.memdi.edge.http.admin;

import org.jspecify.annotations.NullMarked;
