package dev.memdi.client;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.RequestOptions;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Serves a keyspace without leaders: gives the same answer to each request. */
final class FixedAnswerNode implements AutoCloseable {
  private static final RequestOptions DEFAULTS =
      new RequestOptions(Ack.QUORUM, Consistency.LOCAL, Duration.ofSeconds(5), /* waits= */ false);

  private final String name;
  private final Outcome answer;
  private final List<FixedAnswerNode> others;
  private final ServerSocket listener;
  private volatile byte[] hello = helloOf("0.6.0");

  FixedAnswerNode(String name, Outcome answer, FixedAnswerNode... others) throws IOException {
    this.name = name;
    this.answer = answer;
    this.others = List.of(others);
    this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  /** The reply to {@code HELLO}. Releases before 0.4.0 name no version, which is empty here. */
  static byte[] helloOf(String version) {
    String server = "$6\r\nserver\r\n$5\r\nredis\r\n";
    String own = "$13\r\nmemdi_version\r\n$" + version.length() + "\r\n" + version + "\r\n";
    return (version.isEmpty() ? "%1\r\n" + server : "%2\r\n" + server + own)
        .getBytes(StandardCharsets.US_ASCII);
  }

  FixedAnswerNode ofRelease(String version) {
    hello = helloOf(version);
    return this;
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.ofVirtual().start(() -> serve(client));
      }
    } catch (IOException e) {
      // the test is over
    }
  }

  private void serve(Socket client) {
    try (client) {
      DataInputStream in = new DataInputStream(client.getInputStream());
      OutputStream out = client.getOutputStream();
      while (true) {
        List<Bytes> arguments = command(in);
        if (arguments.getFirst().utf8().equals("HELLO")) {
          out.write(hello);
        } else if (arguments.size() == 1) {
          out.write("+OK\r\n".getBytes(StandardCharsets.US_ASCII));
        } else if (arguments.get(1).utf8().equals("HELLO")) {
          write(out, map().toBytes());
        } else {
          for (ClientMessage asked : ClientMessage.readAll(new ByteReader(arguments.get(2)))) {
            out.write(">2\r\n".getBytes(StandardCharsets.US_ASCII));
            write(out, NodeAnswer.PUSH);
            write(out, new ClientAnswer(asked.sequence(), false, answer).toBytes());
          }
        }
      }
    } catch (IOException e) {
      // the test is over
    }
  }

  private static List<Bytes> command(DataInputStream in) throws IOException {
    List<Bytes> arguments = new ArrayList<>();
    for (int count = length(in); count > 0; count--) {
      byte[] argument = in.readNBytes(length(in));
      in.skipNBytes(2);
      arguments.add(Bytes.wrap(argument));
    }
    return arguments;
  }

  /** Reads a line such as {@code $5}. */
  private static int length(DataInputStream in) throws IOException {
    in.readByte();
    int length = 0;
    for (byte digit = in.readByte(); digit != '\r'; digit = in.readByte()) {
      length = 10 * length + digit - '0';
    }
    in.readByte();
    return length;
  }

  private static void write(OutputStream out, Bytes argument) throws IOException {
    out.write(("$" + argument.length() + "\r\n").getBytes(StandardCharsets.US_ASCII));
    out.write(argument.array(), 0, argument.length());
    out.write("\r\n".getBytes(StandardCharsets.US_ASCII));
  }

  private ClusterMap map() {
    List<ClusterMap.Node> nodes =
        Stream.concat(Stream.of(this), others.stream())
            .map(node -> new ClusterMap.Node(node.name, "127.0.0.1", node.port()))
            .toList();
    return new ClusterMap(
        "presence",
        DEFAULTS,
        1 << 26,
        1 << 26,
        name,
        nodes,
        List.of(""),
        Optional.empty(),
        true,
        Optional.of(new ClusterMap.Storage(Durability.MEMORY, EvictionPolicy.NOEVICTION)));
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
