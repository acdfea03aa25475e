package dev.memdi.recovery.salvage;

import dev.memdi.durable.DurableLog;
import dev.memdi.engine.EngineException;

/** Tells the damage of one replica from a failure of the salvage, such as a full disk. */
final class ReplicaDamage {
  private ReplicaDamage() {}

  /** Describes the damage. Throws if it is none, since no other replica would do better. */
  static String describe(RuntimeException failure) {
    EngineException.in(failure)
        .filter(ofEngine -> !ofEngine.isDamage())
        .ifPresent(ofEngine -> {
          throw ofEngine;
        });
    return failure instanceof EngineException
        ? "its store is damaged: " + failure.getMessage()
        : DurableLog.reason(failure);
  }
}
