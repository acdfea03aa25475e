/** The {@code FT.*} commands and their replies. */
@NullMarked
package dev.memdi.edge.resp.command.search;

import org.jspecify.annotations.NullMarked;
