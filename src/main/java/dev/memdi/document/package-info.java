/**
 * JSON texts and paths, without a tree of objects. {@code JsonCompactor} checks a text once and
 * makes it compact. All other classes rely on that form: a {@code JsonValue} is an offset in it, a
 * {@code JsonPath} finds values by scanning, and a change is a list of {@code TextEdits}.
 *
 * <p>Replicas run this code when they replay a log. So what it accepts, returns and counts must not
 * change between releases.
 */
@NullMarked
package dev.memdi.document;

import org.jspecify.annotations.NullMarked;
