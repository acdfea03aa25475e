package dev.memdi.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Stands between clients and a node of the test, and can hold back what either of them says. */
public final class Relay implements AutoCloseable {
  private final ServerSocket listener;
  private volatile int target;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition resumed = lock.newCondition();
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final LongAdder received = new LongAdder();
  private boolean silent;

  Relay(int port, int target) {
    try {
      this.listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.target = target;
    Thread.ofVirtual().start(this::accept);
  }

  /** The bytes that clients have sent. */
  long received() {
    return received.sum();
  }

  /** The port of the node itself. */
  public int target() {
    return target;
  }

  /** Ends all connections, and leads new ones to another port. */
  void switchTo(int port) {
    target = port;
    try {
      closeAll();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void silence(boolean on) {
    lock.lock();
    try {
      silent = on;
      resumed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
        open.add(client);
        open.add(node);
        if (listener.isClosed()) {
          closeAll();
        }
        client.setTcpNoDelay(true);
        node.setTcpNoDelay(true);
        Thread.ofVirtual().start(() -> pass(client, node, received));
        Thread.ofVirtual().start(() -> pass(node, client, new LongAdder()));
      }
    } catch (IOException e) {
      // the test is over, or the node
    }
  }

  private void pass(Socket from, Socket to, LongAdder count) {
    byte[] bytes = new byte[64 * 1024];
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
        awaitSound();
        count.add(read);
        out.write(bytes, 0, read);
      }
    } catch (IOException | InterruptedException e) {
      // both ends are closed now
    }
  }

  private void awaitSound() throws InterruptedException {
    lock.lock();
    try {
      while (silent) {
        resumed.await();
      }
    } finally {
      lock.unlock();
    }
  }

  private void closeAll() throws IOException {
    for (Socket socket : open) {
      socket.close();
    }
  }

  /** Ends all connections, as the system does for a process that was killed. */
  @Override
  public void close() {
    silence(false);
    try {
      listener.close();
      closeAll();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
