package dev.memdi.placement.core;

/**
 * A bug of the balancer, or of how shards and catalog carry its plans out.
 *
 * @param name what it does, after "the balancer"
 * @param rules the rules of the plan
 * @param conditionalWrites whether the catalog refuses a plan for an assignment that has changed
 * @param removesLast whether a shard takes out a living voter only after the newcomer votes
 * @param dismissesLearners whether a shard takes out a learner that is unassigned
 */
record PlacementBug(
    String name,
    PlacementRules rules,
    boolean conditionalWrites,
    boolean removesLast,
    boolean dismissesLearners) {
  static final PlacementBug NONE = of("has no bug", PlacementRules.SOUND);

  static PlacementBug of(String name, PlacementRules rules) {
    return new PlacementBug(name, rules, true, true, true);
  }

  @Override
  public String toString() {
    return name;
  }
}
