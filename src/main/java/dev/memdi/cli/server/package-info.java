/** Commands that run a server in this process, or read its data directory. */
@NullMarked
package dev.memdi.cli.server;

import org.jspecify.annotations.NullMarked;
