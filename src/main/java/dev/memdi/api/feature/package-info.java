/** What nodes of earlier releases lack. Applications do not use this package. */
@NullMarked
package dev.memdi.api.feature;

import org.jspecify.annotations.NullMarked;
