package dev.memdi.search.query;

/**
 * How near the words of an intersection must be.
 *
 * @param slop the most other words between the first and the last of them
 * @param inOrder whether they must have the order of the query
 */
public record Proximity(int slop, boolean inOrder) {
  public static final Proximity ANY = new Proximity(Integer.MAX_VALUE, false);
}
