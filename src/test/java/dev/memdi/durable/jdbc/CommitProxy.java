package dev.memdi.durable.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Stands between a node and its database, and holds back one {@code COMMIT}. That connection is
 * silent from then on, and the database does not learn that the driver has closed it.
 */
final class CommitProxy implements AutoCloseable {
  /** A commit that the driver has sent. */
  record Held(Runnable deliver) {}

  private record Trap(String text, CompletableFuture<Held> held) {}

  private static final Trap NONE = new Trap("", new CompletableFuture<>());

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final AtomicReference<Trap> trap = new AtomicReference<>(NONE);
  private final int databasePort;

  private interface Work {
    void run() throws IOException;
  }

  CommitProxy(int databasePort) throws IOException {
    this.databasePort = databasePort;
    inBackground(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Holds back the commit of the next write that contains this text. */
  CompletableFuture<Held> holdCommitOf(String text) {
    Trap next = new Trap(text, new CompletableFuture<>());
    trap.set(next);
    return next.held();
  }

  private static void inBackground(Work work) {
    Thread.startVirtualThread(() -> {
      try {
        work.run();
      } catch (IOException e) {
        // one side has closed its socket
      }
    });
  }

  private void accept() throws IOException {
    while (true) {
      Socket node = listener.accept();
      Socket database = new Socket(InetAddress.getLoopbackAddress(), databasePort);
      sockets.addAll(List.of(node, database));
      node.setTcpNoDelay(true);
      database.setTcpNoDelay(true);
      CompletableFuture<Boolean> silent = new CompletableFuture<>();
      inBackground(() -> toDatabase(node, database, silent));
      inBackground(() -> toNode(database, node, silent));
    }
  }

  private static byte[] next(InputStream in) throws IOException {
    byte[] buffer = new byte[1 << 16];
    return Arrays.copyOf(buffer, Math.max(0, in.read(buffer)));
  }

  private void toDatabase(Socket node, Socket database, CompletableFuture<Boolean> silent)
      throws IOException {
    InputStream in = node.getInputStream();
    for (byte[] bytes = next(in); bytes.length > 0; bytes = next(in)) {
      database.getOutputStream().write(bytes);
      Trap set = trap.get();
      if (!set.equals(NONE)
          && new String(bytes, StandardCharsets.ISO_8859_1).contains(set.text())
          && trap.compareAndSet(set, NONE)) {
        byte[] commit = next(in); // follows the answer to the insert
        silent.complete(true);
        set.held()
            .complete(new Held(() -> inBackground(() -> database.getOutputStream().write(commit))));
        return;
      }
    }
    database.close();
  }

  private static void toNode(Socket database, Socket node, CompletableFuture<Boolean> silent)
      throws IOException {
    InputStream in = database.getInputStream();
    for (byte[] bytes = next(in); bytes.length > 0 && !silent.isDone(); bytes = next(in)) {
      node.getOutputStream().write(bytes);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
