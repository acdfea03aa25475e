import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * Sends SET or GET by the Redis protocol, with values that don't compress. A value follows from its
 * key, so each GET is verified: a missing or wrong value fails the run.
 *
 * <p>The arguments are {@code KEYS VALUE_BYTES}. Each line of input is a run: {@code PORT WORK
 * CONNECTIONS PIPELINE SECONDS}. WORK is {@code set} or {@code get} of random keys, {@code local}
 * for gets from a memdi node's own replicas, or {@code fill}, which sets each key once, in a
 * scattered order. The answer is a line of JSON. A refused SET counts as an error, and is repeated.
 */
public final class RandomValues {
  private static final int PATIENCE_MILLIS = 60_000;
  private static final long PRIME = 1_000_000_007;
  private static final byte[] SET = "*3\r\n$3\r\nSET\r\n$16\r\nkey:".getBytes(US_ASCII);
  private static final byte[] GET = "*2\r\n$3\r\nGET\r\n$16\r\nkey:".getBytes(US_ASCII);
  private static final String READ_LOCAL = "*3\r\n$6\r\nCLIENT\r\n$4\r\nREAD\r\n$5\r\nlocal\r\n";
  private static final SplittableRandom RANDOM = new SplittableRandom(1);

  private final int keys;
  private final String work;
  private final boolean writes;
  private final byte[] value;
  private final byte[] length;
  private final Queue<Integer> refused = new ArrayDeque<>();
  private long[] nanos = new long[1 << 16];
  private int pipelines;
  private long filled;
  private long done;
  private long errors;
  private String lastError = "";
  private long end;

  private RandomValues(int keys, int valueBytes, String work) {
    this.keys = keys;
    this.work = work;
    writes = work.equals("set") || work.equals("fill");
    value = new byte[valueBytes];
    length = ("$" + valueBytes + "\r\n").getBytes(US_ASCII);
  }

  public static void main(String[] arguments) throws IOException {
    BufferedReader runs = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    for (String line = runs.readLine(); line != null; line = runs.readLine()) {
      String[] words = line.split(" ");
      try {
        System.out.println(
            new RandomValues(
                    Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]), words[1])
                .run(
                    Integer.parseInt(words[0]),
                    Integer.parseInt(words[2]),
                    Integer.parseInt(words[3]),
                    Integer.parseInt(words[4])));
      } catch (IOException e) {
        System.out.println("{\"error\": \"" + printable(e.toString()) + "\"}");
      }
    }
  }

  private static String printable(String text) {
    return text.replaceAll("[^ -~]|[\"\\\\]", ".");
  }

  private String run(int port, int connections, int pipeline, int seconds) throws IOException {
    try (Selector selector = Selector.open()) {
      try {
        Connection[] all = new Connection[connections];
        for (int i = 0; i < connections; i++) {
          all[i] = new Connection(port, pipeline, selector);
        }
        long begun = System.nanoTime();
        end = begun + seconds * 1_000_000_000L;
        int busy = 0;
        for (Connection connection : all) {
          busy += connection.send() ? 1 : 0;
        }
        while (busy > 0) {
          if (selector.select(PATIENCE_MILLIS) == 0) {
            throw new IOException("no response in " + PATIENCE_MILLIS + " ms");
          }
          for (SelectionKey key : selector.selectedKeys()) {
            Connection connection = (Connection) key.attachment();
            busy -= connection.read() && !connection.send() ? 1 : 0;
          }
          selector.selectedKeys().clear();
        }
        if (work.equals("fill") && done < keys) {
          throw new IOException("only " + done + " keys were written in time; " + lastError);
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
    Arrays.sort(nanos, 0, pipelines);
    return String.format(
        Locale.ROOT,
        "{\"per_second\": %.0f, \"p50_ms\": %.3f, \"p99_ms\": %.3f, \"max_ms\": %.0f,"
            + " \"requests\": %d, \"errors\": %d, \"last_error\": \"%s\"}",
        done * 1e9 / elapsed,
        nanos[pipelines / 2] / 1e6,
        nanos[(int) (pipelines * 0.99)] / 1e6,
        nanos[pipelines - 1] / 1e6,
        done,
        errors,
        printable(lastError));
  }

  /** Negative if there is none left. */
  private int nextKey() {
    if (!refused.isEmpty()) {
      return refused.remove();
    }
    if (work.equals("fill")) {
      return filled < keys ? (int) (filled++ * PRIME % keys) : -1;
    }
    return RANDOM.nextInt(keys);
  }

  private byte[] valueOf(int key) {
    new SplittableRandom(key).nextBytes(value);
    return value;
  }

  private final class Connection {
    private final SocketChannel channel;
    private final ByteBuffer in;
    private final ByteBuffer out;
    private final int[] asked;
    private int sent;
    private int answered;
    private long sentAt;

    Connection(int port, int pipeline, Selector selector) throws IOException {
      asked = new int[pipeline];
      in = ByteBuffer.allocateDirect(pipeline * (value.length + 512));
      out = ByteBuffer.allocateDirect(pipeline * (value.length + 64));
      channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
      if (work.equals("local")) {
        channel.write(US_ASCII.encode(READ_LOCAL));
        if (channel.read(in) < 0 || in.get(0) != '+') {
          throw new IOException("the server has no local reads");
        }
        in.clear();
      }
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ, this);
    }

    /** Sends a pipeline, and returns whether there was anything to send. */
    boolean send() throws IOException {
      sentAt = System.nanoTime();
      sent = 0;
      answered = 0;
      out.clear();
      for (int key; sentAt - end < 0 && sent < asked.length && (key = nextKey()) >= 0; ) {
        asked[sent++] = key;
        out.put(writes ? SET : GET);
        for (int i = 11, rest = key; i >= 0; i--, rest /= 10) {
          out.put(out.position() + i, (byte) ('0' + rest % 10));
        }
        out.position(out.position() + 12).put((byte) '\r').put((byte) '\n');
        if (writes) {
          out.put(length).put(valueOf(key)).put((byte) '\r').put((byte) '\n');
        }
      }
      for (out.flip(); out.hasRemaining(); ) {
        channel.write(out);
      }
      return sent > 0;
    }

    /** Returns whether the pipeline has all its answers now. */
    boolean read() throws IOException {
      if (channel.read(in) < 0) {
        throw new IOException("the server has closed a connection");
      }
      in.flip();
      while (answered < sent && take(asked[answered])) {
        answered++;
      }
      in.compact();
      if (answered < sent) {
        return false;
      }
      if (pipelines == nanos.length) {
        nanos = Arrays.copyOf(nanos, 2 * pipelines);
      }
      nanos[pipelines++] = System.nanoTime() - sentAt;
      return true;
    }

    /** Consumes one answer, unless it is incomplete. */
    private boolean take(int key) throws IOException {
      int begin = in.position();
      int next = begin;
      do {
        if (next == in.limit()) {
          return false;
        }
      } while (in.get(next++) != '\n');
      ByteBuffer line = in.slice(begin, next - begin);
      if (writes && line.get(0) != '+') {
        errors++;
        lastError = US_ASCII.decode(line).toString();
        refused.add(key);
        in.position(next);
        return true;
      }
      if (!writes) {
        if (!line.equals(ByteBuffer.wrap(length))) {
          throw new IOException("key " + key + " was answered with " + US_ASCII.decode(line));
        }
        if (in.limit() < next + value.length + 2) {
          return false;
        }
        if (!in.slice(next, value.length).equals(ByteBuffer.wrap(valueOf(key)))) {
          throw new IOException("key " + key + " has a wrong value");
        }
        next += value.length + 2;
      }
      done++;
      in.position(next);
      return true;
    }
  }
}
