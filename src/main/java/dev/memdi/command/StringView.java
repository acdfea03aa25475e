package dev.memdi.command;

import dev.memdi.api.Bytes;

/** A string, for a command that needs only parts of it. It is valid until its key changes. */
public interface StringView {
  int length();

  /** A copy of the bytes from {@code from} on and before {@code to}, which lie in the string. */
  byte[] read(int from, int to);

  /** The bytes that its key takes in a table, as {@code MEMORY USAGE} reports them. */
  long footprint();

  /** Bytes that replace those from an offset on. */
  record Patch(int offset, Bytes bytes) {}
}
