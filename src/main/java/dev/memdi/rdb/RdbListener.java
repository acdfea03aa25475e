package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.io.IOException;

/** Takes the contents of an RDB file in their order, also keys and fields that have expired. */
public interface RdbListener {
  /** Whether to pass on the keys of that database. */
  default boolean wants(long database) {
    return true;
  }

  /** If not, its keys are {@linkplain #unsupported unsupported}, as in releases without it. */
  default boolean wants(ModuleType type) {
    return true;
  }

  void key(RdbKey key) throws IOException;

  /** A part of the last key's value. A key without any is empty, and so does not exist. */
  void piece(Piece piece) throws IOException;

  default void endOfKey() throws IOException {}

  /** A fact about the file, such as {@code redis-ver} or {@code repl-offset}. */
  default void aux(Bytes name, Bytes value) throws IOException {}

  /** The reader skips data that a module keeps outside of keys, such as search indexes. */
  default void moduleAux(String module) {}

  /** The code of a library of functions. */
  default void library(Bytes code) throws IOException {}

  /** The reader has skipped a key of a type that memdi lacks. It continues if this returns. */
  default void unsupported(RdbKey key, RdbException why) throws IOException {
    throw why;
  }
}
