/** The versions of a key, and the dots and version vectors that order them. */
@NullMarked
package dev.memdi.leaderless.core.version;

import org.jspecify.annotations.NullMarked;
