package dev.memdi.document;

import java.util.Locale;

/** The types of JSON values, as Redis distinguishes them. */
public enum JsonKind {
  OBJECT,
  ARRAY,
  STRING,
  /** A number without a fraction or an exponent that fits into a {@code long}. */
  INTEGER,
  /** Any other number. */
  NUMBER,
  BOOLEAN,
  NULL;

  public boolean isNumeric() {
    return this == INTEGER || this == NUMBER;
  }

  /** The name that {@code JSON.TYPE} returns. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
