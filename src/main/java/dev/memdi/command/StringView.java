package dev.memdi.command;

import dev.memdi.api.Bytes;

/** A string, for a command that needs only parts of it. It is valid until its key changes. */
public interface StringView {
  int length();

  /** A copy of the bytes from {@code from} on and before {@code to}. Zeros follow the end. */
  byte[] read(int from, int to);

  /** Shows the same bytes in order and without a copy, but may leave out zeros. */
  void visit(int from, int to, Visitor visitor);

  /** An object that no other contents have had. Equal contents may have different ones. */
  Object version();

  /** The bytes that its key takes in a table, as {@code MEMORY USAGE} reports them. */
  long footprint();

  /** Gets the part of a string at {@code offset}. It must neither change nor keep the array. */
  interface Visitor {
    void visit(int offset, byte[] array, int at, int count);
  }

  /** Bytes that replace those from an offset on. */
  record Patch(int offset, Bytes bytes) {}
}
