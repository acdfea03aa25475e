/** Changes the behaviour of Logback at run time. With another logger, it does nothing. */
@NullMarked
package dev.memdi.node.logging;

import org.jspecify.annotations.NullMarked;
