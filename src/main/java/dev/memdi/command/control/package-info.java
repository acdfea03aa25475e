/** The requests that nodes send for their own purposes, and their encoding as operations. */
@NullMarked
package dev.memdi.command.control;

import org.jspecify.annotations.NullMarked;
