package dev.memdi.api.jdk;

import org.jspecify.annotations.Nullable;

/** Notices whether its thread makes a request through the Java API, until it is closed. */
public final class RequestProbe implements AutoCloseable {
  private static final ThreadLocal<@Nullable RequestProbe> OPEN = new ThreadLocal<>();

  /** Until the first probe, no thread pays for a map of thread-local values. */
  private static volatile boolean isUsed;

  private final @Nullable RequestProbe outer = OPEN.get();
  private boolean sawRequest;

  private RequestProbe() {}

  public static RequestProbe open() {
    RequestProbe probe = new RequestProbe();
    isUsed = true;
    OPEN.set(probe);
    return probe;
  }

  /** The Java API calls this for each request. */
  public static void requested() {
    RequestProbe probe = isUsed ? OPEN.get() : null;
    if (probe != null) {
      probe.sawRequest = true;
    }
  }

  public boolean sawRequest() {
    return sawRequest;
  }

  @Override
  public void close() {
    OPEN.set(outer);
  }
}
