/** The messages that the replicas of a partition send each other, and their serializer. */
@NullMarked
package dev.memdi.leaderless.message;

import org.jspecify.annotations.NullMarked;
