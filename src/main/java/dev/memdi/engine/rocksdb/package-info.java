/**
 * The storage engine {@code rocksdb}. Each store is one RocksDB without a write-ahead log, in a
 * directory with the store's name. No other package uses RocksDB's classes, which may be missing.
 */
@NullMarked
package dev.memdi.engine.rocksdb;

import org.jspecify.annotations.NullMarked;
