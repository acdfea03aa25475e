/** Checks a user's rights on keys before a request reaches its router, and audits writes. */
@NullMarked
package dev.memdi.routing.guard;

import org.jspecify.annotations.NullMarked;
