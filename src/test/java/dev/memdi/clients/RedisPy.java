package dev.memdi.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Finds the Python with redis-py that {@code .ci/run} puts on the PATH. */
public final class RedisPy {
  private static final String PROGRAM = "redis-py-python";

  private RedisPy() {}

  /** Skips the test if there is none. */
  public static String python() {
    assumeTrue(Programs.isInstalled(PROGRAM), "there is no " + PROGRAM + " here: see .ci/run");
    return PROGRAM;
  }
}
