/** Redis commands that read and write keys. */
@NullMarked
package dev.memdi.edge.resp.command.data;

import org.jspecify.annotations.NullMarked;
