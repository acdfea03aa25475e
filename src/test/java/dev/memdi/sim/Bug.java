package dev.memdi.sim;

import dev.memdi.catalog.rebuild.GenerationRules;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.loss.RemovedWriteRules;
import dev.memdi.store.StoreRules;
import dev.memdi.table.layered.FlushRules;

/**
 * A deliberate bug: one decision taken wrongly. {@link #NONE} is memdi as it is.
 *
 * @param keepsIncarnation a restarted node goes by the identity that it had before it forgot
 *     everything
 */
record Bug(
    String name,
    SafetyRules rules,
    StoreRules storeRules,
    RemovedWriteRules lossRules,
    Edge edge,
    GenerationRules generations,
    FlushRules flushRules,
    boolean keepsIncarnation) {
  Bug(
      String name,
      SafetyRules rules,
      StoreRules storeRules,
      RemovedWriteRules lossRules,
      Edge edge,
      boolean keepsIncarnation) {
    this(
        name,
        rules,
        storeRules,
        lossRules,
        edge,
        GenerationRules.SOUND,
        FlushRules.SOUND,
        keepsIncarnation);
  }

  static final Bug NONE =
      new Bug(
          "none", SafetyRules.RAFT, StoreRules.SOUND, RemovedWriteRules.SOUND, Edge.SOUND, false);

  static Bug of(String name, SafetyRules rules) {
    return new Bug(name, rules, StoreRules.SOUND, RemovedWriteRules.SOUND, Edge.SOUND, false);
  }

  static Bug of(String name, StoreRules rules) {
    return new Bug(name, SafetyRules.RAFT, rules, RemovedWriteRules.SOUND, Edge.SOUND, false);
  }

  static Bug of(String name, RemovedWriteRules rules) {
    return new Bug(name, SafetyRules.RAFT, StoreRules.SOUND, rules, Edge.SOUND, false);
  }

  static Bug of(String name, Edge edge) {
    return new Bug(name, SafetyRules.RAFT, StoreRules.SOUND, RemovedWriteRules.SOUND, edge, false);
  }

  static Bug of(String name, GenerationRules rules) {
    return new Bug(
        name,
        SafetyRules.RAFT,
        StoreRules.SOUND,
        RemovedWriteRules.SOUND,
        Edge.SOUND,
        rules,
        FlushRules.SOUND,
        false);
  }

  static Bug of(String name, FlushRules rules) {
    return new Bug(
        name,
        SafetyRules.RAFT,
        StoreRules.SOUND,
        RemovedWriteRules.SOUND,
        Edge.SOUND,
        GenerationRules.SOUND,
        rules,
        false);
  }

  @Override
  public String toString() {
    return name;
  }
}
