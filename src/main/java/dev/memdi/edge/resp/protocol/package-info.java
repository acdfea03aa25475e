/** The Redis protocol as bytes: parses requests and encodes replies. */
@NullMarked
package dev.memdi.edge.resp.protocol;

import org.jspecify.annotations.NullMarked;
