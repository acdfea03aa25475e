package dev.memdi.api;

import java.time.Duration;

/**
 * The recent load of a node, as the node itself reports it.
 *
 * @param window the length of the measured period
 * @param requests the requests of its clients in that period, over HTTP, gRPC and the Redis
 *     protocol
 * @param median half of the answers for which this node had to ask a shard's leader came within
 *     this time; zero if there were none
 * @param p99 99 % of them came within this time
 * @param cpu the CPU time that its process took
 * @param heap the heap of its JVM
 */
@Internal
public record NodeLoad(
    Duration window,
    long requests,
    Duration median,
    Duration p99,
    Duration cpu,
    Status.Memory heap) {
  /** Requests per second. */
  public double requestRate() {
    return requests / seconds();
  }

  /** How many processors the process kept busy. */
  public double processors() {
    return cpu.toNanos() / 1e9 / seconds();
  }

  private double seconds() {
    return Math.max(1e-3, window.toNanos() / 1e9);
  }
}
