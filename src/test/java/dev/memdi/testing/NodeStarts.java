package dev.memdi.testing;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts the node processes that this JVM has started. Each costs seconds of CPU time. */
public final class NodeStarts {
  private static final AtomicInteger COUNT = new AtomicInteger();

  private NodeStarts() {}

  public static void add() {
    COUNT.incrementAndGet();
  }

  public static int count() {
    return COUNT.get();
  }
}
