package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/** Writes over one connection with TLS, by the Redis protocol, until it is told to stop. */
final class RedisWriter {
  /** The nodes need the CPU time. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final Thread thread;
  private volatile boolean stopped;
  private volatile int written;
  private volatile String trouble = "";

  private RedisWriter(SSLContext tls, int port) {
    this.thread = Thread.ofPlatform().name("redis writer").unstarted(() -> write(tls, port));
    thread.setDaemon(true);
  }

  static RedisWriter start(SSLContext tls, int port) {
    RedisWriter writer = new RedisWriter(tls, port);
    writer.thread.start();
    return writer;
  }

  private void write(SSLContext tls, int port) {
    try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", port)) {
      BufferedReader answers =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      while (!stopped) {
        socket
            .getOutputStream()
            .write("*3\r\n$3\r\nSET\r\n$5\r\nredis\r\n$1\r\n1\r\n".getBytes(US_ASCII));
        String answer = answers.readLine();
        if (!"+OK".equals(answer)) {
          trouble = "answer " + (written + 1) + ": " + answer;
          return;
        }
        written = written + 1;
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    } catch (IOException e) {
      trouble = "after " + written + " answers: " + e;
    }
  }

  int written() {
    return written;
  }

  /** Returns the error that ended the writer early, or an empty string. */
  String trouble() {
    return trouble;
  }

  void stop() throws InterruptedException {
    stopped = true;
    thread.join();
  }
}
