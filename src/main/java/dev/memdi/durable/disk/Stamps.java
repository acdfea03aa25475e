package dev.memdi.durable.disk;

/**
 * The parts of events and snapshots that differ between equal runs: the wall-clock time, and the
 * random name that Pekko gives each writer. Passed on unchanged, except where two runs must write
 * the same bytes.
 */
public interface Stamps {
  Stamps OF_PEKKO = new Stamps() {};

  /** The time of a write, in milliseconds since 1970; {@code given} is Pekko's. */
  default long millis(long given) {
    return given;
  }

  /**
   * The name of a writer: a different one for each name that Pekko gives, and always the same for
   * the same one.
   */
  default String writer(String given) {
    return given;
  }
}
