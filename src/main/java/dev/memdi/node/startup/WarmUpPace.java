package dev.memdi.node.startup;

import java.time.Duration;

/** Decides when a warm-up in the background may use CPU time, and when it ends. */
public final class WarmUpPace {
  /** By then, the second compiler has met most methods of a request. */
  static final long COMMANDS = 500_000;

  static final Duration MAX_TRAINING = Duration.ofSeconds(30);
  static final Duration MAX_AGE = Duration.ofMinutes(10);

  /** Nodes may share a machine, and the primary needs its compiled code first. */
  static final Duration HEAD_START = Duration.ofSeconds(10);

  private static final double MAX_CPU_LOAD = 0.7;

  /** From this rate on, a primary's clients train it, and with the right requests. */
  private static final long BUSY_COMMANDS_PER_SECOND = 500;

  private Duration lastAge = Duration.ZERO;
  private Duration training = Duration.ZERO;
  private long lastServed;
  private long commands;

  /**
   * Whether the next slice of training may run.
   *
   * @param age the time since the node became ready
   * @param cpuLoad the used share of all CPU time since the last call
   * @param served the commands of real clients since the node started
   */
  public boolean allows(Duration age, double cpuLoad, boolean isPrimary, long served) {
    long recent = isPrimary ? served - lastServed : 0; // other nodes only forward most commands
    boolean isBusy = recent * 1000 > BUSY_COMMANDS_PER_SECOND * age.minus(lastAge).toMillis();
    commands += recent;
    lastServed = served;
    lastAge = age;
    return !isBusy && cpuLoad < MAX_CPU_LOAD && (isPrimary || age.compareTo(HEAD_START) >= 0);
  }

  public void trained(long sent, Duration time) {
    commands += sent;
    training = training.plus(time);
  }

  public boolean isWarm() {
    return commands >= COMMANDS || training.compareTo(MAX_TRAINING) >= 0;
  }

  public boolean isOver() {
    return isWarm() || lastAge.compareTo(MAX_AGE) >= 0;
  }
}
