import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Locale;

/// A closed loop of clients, for what redis-benchmark cannot ask: a write of Redis that waits for a replica.
/// It stays up between measurements, so that its own code is warm.
///
///     java bench/peers/Loader.java HOST:PORT KEYS
///
/// On standard input a line `WORK CONNECTIONS PIPELINE SECONDS PREFIX`, where WORK is `set` or `set-wait` (SET,
/// then WAIT 1, both in one packet); on standard output a line of JSON for each: operations per second, and the
/// median and 99th percentile in ms of the time from a request's sending to its answer.
/// Values have 100 bytes, keys are PREFIX and 12 digits.
class Loader {
  static int keys; // how many there are

  public static void main(String[] args) throws Exception {
    keys = Integer.parseInt(args[1]);
    String[] address = args[0].split(":");
    Loop loop = new Loop(new InetSocketAddress(address[0], Integer.parseInt(address[1])));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    System.out.println("ready");
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      int connections = Integer.parseInt(words[1]);
      int pipeline = Integer.parseInt(words[2]);
      System.out.println(
          loop.run(words[0], words[4], connections, pipeline, Integer.parseInt(words[3])));
    }
  }

  /// Times of requests, in ns.
  static final class Times {
    long[] values = new long[1 << 16];
    int count;

    void add(long nanos) {
      if (count == values.length) {
        values = Arrays.copyOf(values, 2 * count);
      }
      values[count++] = nanos;
    }

    static String summary(Iterable<Times> all, int perTime, long nanos) {
      long[] sorted = new long[0];
      for (Times times : all) {
        int before = sorted.length;
        sorted = Arrays.copyOf(sorted, before + times.count);
        System.arraycopy(times.values, 0, sorted, before, times.count);
      }
      if (sorted.length == 0) {
        sorted = new long[] {nanos}; // as if one had taken all the time
      }
      Arrays.sort(sorted);
      return String.format(
          Locale.ROOT,
          "{\"per_second\": %.0f, \"p50_ms\": %.3f, \"p99_ms\": %.3f, \"requests\": %d}",
          (double) sorted.length * perTime / (nanos / 1e9),
          sorted[sorted.length / 2] / 1e6,
          sorted[(int) (sorted.length * 0.99)] / 1e6,
          (long) sorted.length * perTime);
    }
  }

  /// What a connection sends again and again.
  ///
  /// @param requests a pipeline of them
  /// @param digits where the first key's digits are
  /// @param answer the length of the answers to all
  record Exchange(byte[] requests, int stride, int digits, int answer) {}

  static Exchange exchange(String work, String prefix, int pipeline) {
    String begin = "*3\r\n" + bulk("SET") + "$" + (prefix.length() + 12) + "\r\n" + prefix;
    String request = begin + "000000000000\r\n" + bulk("v".repeat(100));
    int answer = "+OK\r\n".length();
    if (work.equals("set-wait")) {
      request += "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n";
      answer += ":1\r\n".length();
    }
    return new Exchange(
        request.repeat(pipeline).getBytes(), request.length(), begin.length(), answer * pipeline);
  }

  static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  /// All connections on one thread.
  record Loop(InetSocketAddress server) {

    String run(String work, String prefix, int connections, int pipeline, int seconds)
        throws IOException {
      Times times = new Times();
      try (Selector selector = Selector.open()) {
        Connection[] all = new Connection[connections];
        for (int i = 0; i < connections; i++) {
          SocketChannel channel = SocketChannel.open(server);
          channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
          all[i] = new Connection(channel, selector, exchange(work, prefix, pipeline));
        }
        long begun = System.nanoTime();
        long end = begun + seconds * 1_000_000_000L;
        for (Connection connection : all) {
          connection.send();
        }
        while (System.nanoTime() < end) {
          selector.select(
              key -> {
                try {
                  ((Connection) key.attachment()).receive(times);
                } catch (IOException e) {
                  throw new IllegalStateException(e);
                }
              },
              1000);
        }
        long took = System.nanoTime() - begun;
        for (Connection connection : all) {
          connection.channel.close();
        }
        return Times.summary(java.util.List.of(times), pipeline, took);
      }
    }
  }

  static final class Connection {
    static int written; // one after the other, so that all keys are soon there
    final SocketChannel channel;
    final ByteBuffer out;
    final ByteBuffer in;
    final int stride;
    final int expected;
    final int digits;
    long sent;

    Connection(SocketChannel channel, Selector selector, Exchange exchange) throws IOException {
      this.channel = channel;
      channel.configureBlocking(false);
      stride = exchange.stride();
      digits = exchange.digits();
      out = ByteBuffer.wrap(exchange.requests());
      expected = exchange.answer();
      in = ByteBuffer.allocate(expected);
      channel.register(selector, SelectionKey.OP_READ, this);
    }

    void send() throws IOException {
      for (int at = digits; at < out.capacity(); at += stride) {
        int key = written++ % keys;
        for (int i = 11; i > 2; i--, key /= 10) {
          out.put(at + i, (byte) ('0' + key % 10));
        }
      }
      out.clear();
      in.clear();
      sent = System.nanoTime();
      while (out.hasRemaining()) { // a pipeline is smaller than the socket's buffer
        channel.write(out);
      }
    }

    void receive(Times times) throws IOException {
      if (channel.read(in) < 0) {
        throw new IOException("the server closed the connection");
      }
      if (in.get(0) == '-') {
        throw new IOException(new String(in.array(), 0, in.position()));
      }
      if (in.position() == expected) {
        times.add(System.nanoTime() - sent);
        send();
      }
    }
  }
}
