import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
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

/**
 * Sends unary gRPC calls to memdi or etcd: one thread, and one call at a time on each connection.
 * It writes the frames of HTTP/2 itself, since a gRPC library would take much of the CPU time that
 * the servers need. In both APIs, a request has the key in field 1 and the value in field 2.
 *
 * <p>Each line of input is a run: {@code PORT PATH put|get CONNECTIONS SECONDS}. With 0 seconds, it
 * asks for each key once. The answer is a line of JSON, with the figures or an error. A failed call
 * has no response message, and a read must return the value. Anything else is an error of the run.
 */
public final class GrpcLoad {
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 100;
  private static final int PATIENCE_MILLIS = 30_000;

  // Frame types and flags of RFC 9113.
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;
  private static final int FRAME_HEADER = 9;
  private static final int FIRST_WINDOW = 65_535;

  private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

  /** POST, http, and the four entries that the first call has added to HPACK's dynamic table. */
  private static final byte[] INDEXED_HEADERS = {
    (byte) 0x83, (byte) 0x86, (byte) 0xc1, (byte) 0xc0, (byte) 0xbf, (byte) 0xbe
  };

  private static final byte[][] PUTS = messages(true);
  private static final byte[][] GETS = messages(false);

  private final byte[] firstHeaders;
  private final byte[][] messages;
  private final int leastResponse;
  private long[] nanos = new long[1 << 16];
  private int sent;
  private int done;

  private GrpcLoad(String path, boolean put) {
    firstHeaders = literalHeaders(path);
    messages = put ? PUTS : GETS;
    leastResponse = put ? 1 : VALUE_BYTES;
  }

  public static void main(String[] arguments) throws IOException {
    BufferedReader runs = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    for (String line = runs.readLine(); line != null; line = runs.readLine()) {
      String[] words = line.split(" ");
      try {
        GrpcLoad load = new GrpcLoad(words[1], words[2].equals("put"));
        System.out.println(
            load.run(
                Integer.parseInt(words[0]),
                Integer.parseInt(words[3]),
                Integer.parseInt(words[4])));
      } catch (IOException e) {
        System.out.println(
            "{\"error\": \"" + e.toString().replaceAll("[^ -~]|[\"\\\\]", ".") + "\"}");
      }
    }
  }

  private String run(int port, int connections, int seconds) throws IOException {
    try (Selector selector = Selector.open()) {
      try {
        Connection[] all = new Connection[connections];
        for (int i = 0; i < connections; i++) {
          all[i] = new Connection(port, selector);
        }
        long begun = System.nanoTime();
        long end = begun + seconds * 1_000_000_000L;
        for (Connection connection : all) {
          connection.call();
          connection.flush();
        }
        while (done < sent) {
          if (selector.select(PATIENCE_MILLIS) == 0) {
            throw new IOException("no response in " + PATIENCE_MILLIS + " ms");
          }
          for (SelectionKey key : selector.selectedKeys()) {
            Connection connection = (Connection) key.attachment();
            if (connection.read() && (seconds == 0 ? sent < KEYS : System.nanoTime() - end < 0)) {
              connection.call();
            }
            connection.flush();
          }
          selector.selectedKeys().clear();
        }
        return figures(System.nanoTime() - begun);
      } finally {
        for (SelectionKey key : selector.keys()) {
          key.channel().close();
        }
      }
    }
  }

  private String figures(long elapsed) {
    Arrays.sort(nanos, 0, done);
    return String.format(
        Locale.ROOT,
        "{\"per_second\": %.0f, \"p50_ms\": %.3f, \"p99_ms\": %.3f, \"requests\": %d}",
        done * 1e9 / elapsed,
        nanos[done / 2] / 1e6,
        nanos[(int) (done * 0.99)] / 1e6,
        done);
  }

  /** The keys of redis-benchmark, in a scattered order, each in a length-prefixed message. */
  private static byte[][] messages(boolean withValue) {
    byte[][] messages = new byte[KEYS][];
    for (int i = 0; i < KEYS; i++) {
      ByteArrayOutputStream fields = new ByteArrayOutputStream();
      fields.write(1 << 3 | 2);
      text(fields, String.format(Locale.ROOT, "key:%012d", i * 7919 % KEYS));
      if (withValue) {
        fields.write(2 << 3 | 2);
        text(fields, "v".repeat(VALUE_BYTES));
      }
      ByteBuffer message = ByteBuffer.allocate(5 + fields.size());
      messages[i] = message.put((byte) 0).putInt(fields.size()).put(fields.toByteArray()).array();
    }
    return messages;
  }

  private static byte[] literalHeaders(String path) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.write(INDEXED_HEADERS, 0, 2);
    String[][] headers = {
      {":path", path},
      {":authority", "127.0.0.1"},
      {"content-type", "application/grpc"},
      {"te", "trailers"}
    };
    for (String[] header : headers) {
      block.write(0x40); // a literal that enters the dynamic table
      text(block, header[0]);
      text(block, header[1]);
    }
    return block.toByteArray();
  }

  /** Below 127 bytes, HPACK and protobuf write a text alike. */
  private static void text(ByteArrayOutputStream to, String text) {
    to.write(text.length());
    to.writeBytes(text.getBytes(US_ASCII));
  }

  /** One small call at a time never uses up the window that a server grants. */
  private final class Connection {
    private final SocketChannel channel;
    private final ByteBuffer in = ByteBuffer.allocateDirect(1 << 15);
    private final ByteBuffer out = ByteBuffer.allocateDirect(1 << 12);
    private int stream = -1;
    private int responseBytes;
    private long calledAt;

    Connection(int port, Selector selector) throws IOException {
      channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ, this);
      out.put(PREFACE);
      frame(0, SETTINGS, 0, 0);
      frame(4, WINDOW_UPDATE, 0, 0).putInt(Integer.MAX_VALUE - FIRST_WINDOW);
    }

    void call() {
      stream += 2;
      byte[] headers = stream == 1 ? firstHeaders : INDEXED_HEADERS;
      byte[] message = messages[sent++ % KEYS];
      frame(headers.length, HEADERS, END_HEADERS, stream).put(headers);
      frame(message.length, DATA, END_STREAM, stream).put(message);
      responseBytes = 0;
      calledAt = System.nanoTime();
    }

    private ByteBuffer frame(int length, int type, int flags, int id) {
      return out.putInt(length << 8 | type).put((byte) flags).putInt(id);
    }

    void flush() throws IOException {
      for (out.flip(); out.hasRemaining(); ) {
        channel.write(out);
      }
      out.clear();
    }

    /** Returns whether the call has ended. */
    boolean read() throws IOException {
      if (channel.read(in) < 0) {
        throw new IOException("the server has closed a connection");
      }
      boolean ended = false;
      in.flip();
      while (in.remaining() >= FRAME_HEADER
          && in.remaining() >= FRAME_HEADER + (in.getInt(in.position()) >>> 8)) {
        int lengthAndType = in.getInt();
        int flags = in.get();
        int id = in.getInt();
        int length = lengthAndType >>> 8;
        ended |= receive(lengthAndType & 0xff, flags, id, length);
        in.position(in.position() + length);
      }
      in.compact();
      return ended;
    }

    private boolean receive(int type, int flags, int id, int length) throws IOException {
      if (type == DATA) {
        responseBytes += length;
      } else if (type == HEADERS && (flags & END_STREAM) != 0) {
        finish(length);
        return true;
      } else if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
        int echoed = type == PING ? length : 0;
        frame(echoed, type, ACK, 0).put(in.slice(in.position(), echoed));
      } else if (type == GOAWAY || (type == RST_STREAM && id == stream && calledAt != 0)) {
        throw new IOException("the server has ended a call or a connection: " + payload(length));
      }
      return false;
    }

    private void finish(int trailerBytes) throws IOException {
      if (responseBytes < leastResponse) {
        throw new IOException(
            "a call failed or found no value; its trailers in HPACK: " + payload(trailerBytes));
      }
      if (done == nanos.length) {
        nanos = Arrays.copyOf(nanos, 2 * done);
      }
      nanos[done++] = System.nanoTime() - calledAt;
      calledAt = 0;
    }

    private String payload(int length) {
      return US_ASCII.decode(in.slice(in.position(), length)).toString();
    }
  }
}
