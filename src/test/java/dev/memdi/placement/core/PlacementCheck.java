package dev.memdi.placement.core;

/** What has to hold in every run of the {@link PlacementSimulation}. */
enum PlacementCheck {
  A_MOVE_NEVER_COSTS_A_LIVING_REPLICA,
  A_SHARD_KEEPS_ALL_ITS_ASSIGNED_NODES,
  ONE_ASSIGNED_NODE_CHANGES_AT_A_TIME,
  NO_MOVE_OVERFILLS_A_NODE,
  A_LIVING_NODE_IS_NOT_REPLACED,
  NOTHING_MOVES_WHILE_A_ZONE_IS_DOWN,
  LEADERSHIP_GOES_TO_LIVING_NODES,
  NO_NODE_LEADS_TOO_MUCH,
  EACH_MOVE_ENDS,
  EACH_RUN_COMES_TO_REST,
  WHAT_IS_AT_REST_STAYS_AT_REST,
  EACH_RUN_ENDS_BALANCED,
  NO_ZONE_HAS_A_MAJORITY_AT_REST,
  HARDLY_MORE_IS_COPIED_THAN_NEEDED,
  A_DRAIN_ENDS_OR_GIVES_ITS_REASONS,
  NO_NODE_GOES_WITH_WHAT_COULD_MOVE,
  A_REMOVED_NODE_GOES,
  THE_BALANCER_CHANGES_DURING_MOVES;

  /** The failure of a check. */
  static final class Failed extends AssertionError {
    private static final long serialVersionUID = 1;

    final PlacementCheck check;

    private Failed(PlacementCheck check, String detail) {
      super(check + ": " + detail);
      this.check = check;
    }

    private Failed(Failed cause, String where) {
      super(where + ": " + cause.getMessage(), cause);
      this.check = cause.check;
    }

    Failed in(String where) {
      return new Failed(this, where);
    }
  }

  void that(boolean holds, String detail, Object... values) {
    if (!holds) {
      throw new Failed(this, detail.formatted(values));
    }
  }
}
