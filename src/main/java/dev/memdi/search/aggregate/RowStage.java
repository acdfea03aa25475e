package dev.memdi.search.aggregate;

import java.util.function.Predicate;

/** One step of a running aggregation. */
interface RowStage {

  /** Takes a row. Like {@code next}, it returns false once further rows can't change the result. */
  boolean add(Datum[] row, Predicate<Datum[]> next);

  /** Passes on the rows that had to wait for the end of the input. */
  default void finish(Predicate<Datum[]> next) {}
}
