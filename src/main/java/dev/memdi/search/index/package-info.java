/**
 * One replica's part of a search index. Lucene provides the postings, the trees of numbers, the
 * stemmer and the HNSW graphs. Matching and scoring are done here, since results must not depend on
 * segments or on deleted documents.
 */
@NullMarked
package dev.memdi.search.index;

import org.jspecify.annotations.NullMarked;
