package dev.memdi.sim.engine;

/** A network fault that can be healed. Several may overlap. */
public interface Disturbance {
  /** Ends this one, and no other. The second time does nothing. */
  void heal();
}
