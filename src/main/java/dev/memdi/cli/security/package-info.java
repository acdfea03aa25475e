/** Commands that write certificates and the file of users. */
@NullMarked
package dev.memdi.cli.security;

import org.jspecify.annotations.NullMarked;
