package dev.memdi.cli.server;

import java.io.IOException;
import java.io.InputStream;

/**
 * Stops this process when its parent has ended for any reason. The parent holds the other end of
 * this process's standard input, which closes with the parent.
 */
public final class ParentWatch {
  /** The option with which a parent turns this on. */
  public static final String OPTION = "--stop-with-parent";

  private ParentWatch() {}

  static void begin() {
    Thread.ofPlatform().daemon().name("parent-watch").start(() -> waitFor(System.in));
  }

  private static void waitFor(InputStream parent) {
    try {
      parent.transferTo(java.io.OutputStream.nullOutputStream());
    } catch (IOException e) {
      // the parent has ended as well
    }
    System.exit(0);
  }
}
