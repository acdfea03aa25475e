package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.StoredIndex;
import java.util.List;

/** A definition in the forms that its indexers use. The shards of a node share one. */
record ParsedIndex(IndexDefinition definition, IndexScope scope, DocumentReader reader) {
  /** An argument or alias, and its share of the field, prefix or stop word that it belongs to. */
  private static final int WORD_BYTES = 100;

  /** An indexer with its actor, and an index without documents. */
  private static final int INDEXER_BYTES = 2500;

  private static final int VECTOR_FIELD_BYTES = 400;

  /** Throws {@link dev.memdi.search.SearchException}. */
  static ParsedIndex of(StoredIndex stored) {
    IndexDefinition definition = stored.definition();
    return new ParsedIndex(definition, IndexScope.of(definition), new DocumentReader(definition));
  }

  /** Estimates the heap that this and its stored form take once on a node. */
  long sharedBytes(StoredIndex stored) {
    return bytes(stored.arguments()) + bytes(stored.aliases()) + reader.bytes();
  }

  /** Estimates the heap that the index takes in each shard before it has a document. */
  long bytesInShard() {
    long vectors =
        definition.fields().stream().filter(it -> it.type() == IndexField.Type.VECTOR).count();
    return INDEXER_BYTES
        + VECTOR_FIELD_BYTES * vectors
        + (long) PrefixTable.ENTRY_BYTES * scope.prefixes().size();
  }

  private static long bytes(List<Bytes> words) {
    return words.stream().mapToLong(word -> (long) WORD_BYTES + word.length()).sum();
  }
}
