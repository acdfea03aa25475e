package dev.memdi.lua.extension;

/** The settings of one {@code cjson} table. They end with their run. */
final class JsonSettings {
  /** How the encoder treats NaN and infinities. */
  enum InvalidNumbers {
    OFF,
    ON,
    NULL
  }

  boolean convertsSparse;
  int sparseRatio = 2;
  int sparseSafe = 10;
  int encodeDepth = 1000;
  int decodeDepth = 1000;
  int precision = 14;
  boolean keepsBuffer = true; // it has no effect, but can be read back
  InvalidNumbers encodesInvalid = InvalidNumbers.OFF;
  boolean decodesInvalid = true;
}
