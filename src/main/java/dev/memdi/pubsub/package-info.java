/** Publish and subscribe: sends each message to the subscribers of all nodes. */
@NullMarked
package dev.memdi.pubsub;

import org.jspecify.annotations.NullMarked;
