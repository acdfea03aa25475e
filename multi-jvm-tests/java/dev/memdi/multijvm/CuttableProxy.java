package dev.memdi.multijvm;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A TCP proxy for the connections that one node makes to another. While it is cut, connections stay
 * open and nothing gets through, in either direction: what a split of the network looks like.
 */
final class CuttableProxy {
  private static final int CHUNK = 64 * 1024;

  private final String from;
  private final String to;
  private final InetAddress host;
  private final InetSocketAddress exit;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Socket> stalled = ConcurrentHashMap.newKeySet();
  private final Lock lock = new ReentrantLock();
  private final Condition whole = lock.newCondition();
  private final AtomicLong carried = new AtomicLong();
  private ServerSocket entrance;
  private boolean cut;

  private CuttableProxy(String from, String to, ServerSocket entrance, InetSocketAddress exit) {
    this.from = from;
    this.to = to;
    this.host = entrance.getInetAddress();
    this.entrance = entrance;
    this.exit = exit;
  }

  /** Carries what arrives at {@code host} to the same port of {@code target}. */
  static CuttableProxy open(String from, String to, String host, String target, int port)
      throws IOException {
    ServerSocket entrance = new ServerSocket(port, 50, InetAddress.getByName(host));
    CuttableProxy wire = new CuttableProxy(from, to, entrance, new InetSocketAddress(target, port));
    Thread.ofVirtual().start(() -> wire.accept(entrance));
    return wire;
  }

  /** Refuses new connections until {@link #listen}. */
  void refuse() {
    try {
      entrance.close();
    } catch (IOException e) {
      // it is no longer open, which is what was wanted
    }
  }

  void listen() throws IOException {
    if (entrance.isClosed()) {
      ServerSocket opened = new ServerSocket(exit.getPort(), 50, host);
      entrance = opened;
      Thread.ofVirtual().start(() -> accept(opened));
    }
  }

  boolean isOf(String node) {
    return from.equals(node) || to.equals(node);
  }

  boolean isTo(String node) {
    return to.equals(node);
  }

  /** The bytes that {@code from} has sent so far. */
  long carried() {
    return carried.get();
  }

  void cut() {
    stalled.addAll(sockets);
    set(true);
  }

  void heal() {
    stalled.clear();
    set(false);
  }

  /** The connections from before the cut carry nothing until {@link #heal}. */
  void healForNewConnections() {
    set(false);
  }

  private void set(boolean toCut) {
    lock.lock();
    try {
      cut = toCut;
      whole.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void accept(ServerSocket listener) {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        sockets.add(client);
        Thread.ofVirtual().start(() -> carry(client));
      } catch (IOException e) {
        return; // closed
      }
    }
  }

  private void carry(Socket client) {
    Socket server = new Socket();
    sockets.add(server);
    try {
      awaitWhole(client);
      server.connect(exit);
      server.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
      Thread.ofVirtual().start(() -> pump(server, client, new AtomicLong()));
    } catch (IOException | InterruptedException e) {
      end(server, client); // nothing listens there: the client sees its connection close
      return;
    }
    pump(client, server, carried);
  }

  private void pump(Socket source, Socket sink, AtomicLong count) {
    byte[] chunk = new byte[CHUNK];
    try (InputStream in = source.getInputStream();
        OutputStream out = sink.getOutputStream()) {
      for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
        awaitWhole(source);
        out.write(chunk, 0, read);
        count.addAndGet(read);
      }
      awaitWhole(source); // the end of a connection does not get through either
    } catch (IOException | InterruptedException e) {
      // one side is gone; so is the other now
    }
    end(source, sink);
  }

  private void end(Socket one, Socket other) {
    for (Socket socket : new Socket[] {one, other}) {
      sockets.remove(socket);
      try {
        socket.close();
      } catch (IOException e) {
        // it is no longer open, which is what was wanted
      }
    }
  }

  private void awaitWhole(Socket source) throws InterruptedException {
    lock.lock();
    try {
      while (cut || stalled.contains(source)) {
        whole.await();
      }
    } finally {
      lock.unlock();
    }
  }

  void close() {
    refuse();
    heal();
    sockets.forEach(socket -> end(socket, socket));
  }
}
