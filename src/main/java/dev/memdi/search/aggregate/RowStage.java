package dev.memdi.search.aggregate;

import java.util.function.Predicate;

/** One step of a running aggregation. */
interface RowStage {

  /** Takes a row. Like {@code next}, it returns false once further rows can't change the result. */
  boolean add(Datum[] row, Predicate<Datum[]> next);

  /** A stage whose rows wait for the end of the input. */
  interface Buffering extends RowStage {
    /** Passes on the rows. */
    void finish(Predicate<Datum[]> next);
  }
}
