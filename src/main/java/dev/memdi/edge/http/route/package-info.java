/** The parts that all HTTP routes use: the request, responses, JSON and problems. */
@NullMarked
package dev.memdi.edge.http.route;

import org.jspecify.annotations.NullMarked;
