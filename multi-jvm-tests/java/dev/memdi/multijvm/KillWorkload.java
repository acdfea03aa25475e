package dev.memdi.multijvm;

/** Clients that work from their creation on, while a node is killed. Several share one kill. */
interface KillWorkload extends AutoCloseable {
  /** Returns when the clients have done enough for the kill. */
  void awaitWork() throws Exception;

  /** Tells the clients that the node is dead. It waits for none of them. */
  default void noteKill() throws Exception {}

  /** Waits for further work, and checks the results. */
  void check() throws Exception;

  @Override
  void close();
}
