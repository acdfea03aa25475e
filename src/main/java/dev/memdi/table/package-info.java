/**
 * Keys and their values: an ordered tree, whose views other threads can read.
 *
 * <pre>
 *   Table          the keys, elements and deadlines of a shard; MemoryTable, or one in layered
 *   BPlusTree      key -> StoredValue, in order of the keys; a View of it never changes
 *    `- TreeNode   an InnerNode, a LeafNode, or a PackedLeaf with many elements in one array
 *        `- Cell   a key with its value, revision and deadline in one array
 *   Elements       the fields of hashes and members of sets, in a tree of their own
 *   Deadlines      the keys that expire, in order of time
 *   FieldDeadlines the fields of a hash that expire; LiveFields hides those that have
 *   HeapUse        the heap that a key takes
 *   ChangedRows    the rows that have changed since a view, while a resharding copies the table
 * </pre>
 *
 * <p>The caller decides what a <i>revision</i> is, and by which clock a <i>deadline</i> passes.
 * Trees and deadlines are not thread-safe; views and stored values are.
 */
@NullMarked
package dev.memdi.table;

import org.jspecify.annotations.NullMarked;
