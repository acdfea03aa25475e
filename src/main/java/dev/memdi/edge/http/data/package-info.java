/** HTTP routes that read and write keys. */
@NullMarked
package dev.memdi.edge.http.data;

import org.jspecify.annotations.NullMarked;
