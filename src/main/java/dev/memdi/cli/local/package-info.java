/** Commands that run a whole cluster on this machine: {@code memdi local} and the training run. */
@NullMarked
package dev.memdi.cli.local;

import org.jspecify.annotations.NullMarked;
