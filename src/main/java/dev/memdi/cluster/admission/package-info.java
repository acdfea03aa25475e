/** Admission: keeps foreign, copied and older data directories out of a cluster. */
@NullMarked
package dev.memdi.cluster.admission;

import org.jspecify.annotations.NullMarked;
