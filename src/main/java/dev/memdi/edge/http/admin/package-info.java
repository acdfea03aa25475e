/** HTTP routes for operators, probes and the console. */
@NullMarked
package dev.memdi.edge.http.admin;

import org.jspecify.annotations.NullMarked;
