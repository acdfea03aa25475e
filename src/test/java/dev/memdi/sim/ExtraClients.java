package dev.memdi.sim;

/** Clients that run beside the workload of a {@link Simulation}, and check their own results. */
interface ExtraClients {
  void play();

  /** Sends no further requests, so that these clients rest while others finish. */
  default void stop() {}

  /** Stops and checks, after the faults have ended. */
  void finish();
}
