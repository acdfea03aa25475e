/** The definitions of search indexes, and the values and words that they take from documents. */
@NullMarked
package dev.memdi.search;

import org.jspecify.annotations.NullMarked;
