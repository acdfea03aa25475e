package dev.memdi;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Ports that nothing listens at. They lie below those that the system gives to outgoing
 * connections, or one of these might have taken the port of a node while it restarts. For the same
 * reason, JVMs that run side by side each have a range of their own.
 */
public final class Ports {
  private static final int MANY = 2_000;

  /** The system property {@code test.lane} is 0 to 5. */
  private static final int FIRST = 20_000 + MANY * Integer.getInteger("test.lane", 0);

  private static int next = ThreadLocalRandom.current().nextInt(MANY);

  private Ports() {}

  public static int free() {
    return free(1);
  }

  /** The first of some that follow each other. A port comes again only after all others. */
  public static synchronized int free(int count) {
    while (true) {
      int first = FIRST + (next + count <= MANY ? next : 0);
      next = first - FIRST + count;
      if (IntStream.range(first, first + count).allMatch(Ports::isFree)) {
        return first;
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
