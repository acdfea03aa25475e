package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;

/** A client that shows answers as they came: nothing of them is lost, bytes are Latin-1. */
public final class RawRespClient implements AutoCloseable {
  private final long connected = System.nanoTime();
  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;

  public RawRespClient(int port) {
    this(port, SocketFactory.getDefault());
  }

  RawRespClient(int port, SocketFactory sockets) {
    try {
      socket = sockets.createSocket("127.0.0.1", port);
      socket.setSoTimeout(70_000);
      in = new BufferedInputStream(socket.getInputStream());
      out = socket.getOutputStream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** From now on, it waits for replies however long they take. */
  public RawRespClient withoutTimeout() {
    try {
      socket.setSoTimeout(0);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The answer to one command. */
  public String call(String... arguments) {
    send(arguments);
    return read();
  }

  public void send(String... arguments) {
    write(encoded(List.of(arguments)));
  }

  /** Sends the commands at once, and returns their answers. */
  public List<WireReply> pipeline(List<List<String>> commands) {
    write(String.join("", commands.stream().map(RawRespClient::encoded).toList()));
    return commands.stream().map(_ -> readExactly()).toList();
  }

  private static String encoded(List<String> arguments) {
    StringBuilder request = new StringBuilder("*" + arguments.size() + "\r\n");
    for (String argument : arguments) {
      request.append('$').append(argument.length()).append("\r\n").append(argument).append("\r\n");
    }
    return request.toString();
  }

  public void write(String bytes) {
    try {
      out.write(bytes.getBytes(StandardCharsets.ISO_8859_1));
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends nothing more, and can read on. */
  void sendNoMore() {
    try {
      socket.shutdownOutput();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether something has come that was not read yet. */
  boolean hasBeenTold() {
    try {
      return in.available() > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Asserts that a key has this TTL, less the time since this client connected. */
  void assertTtl(String key, long seconds) {
    String answer = call("TTL", key);
    long passed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - connected) + 1;
    assertThat(answer).matches(":\\d+");
    assertThat(Long.parseLong(answer.substring(1))).isBetween(seconds - passed, seconds);
  }

  /** One answer, as in {@code [+OK, :1]}; {@code closed} if there is none to come. */
  public String read() {
    try {
      return answer();
    } catch (EOFException e) {
      return "closed";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether what comes next are these very bytes. */
  public boolean readRaw(String expected) {
    try {
      byte[] bytes = in.readNBytes(expected.length());
      return new String(bytes, StandardCharsets.ISO_8859_1).equals(expected);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The answer to one command, with the types of all its parts. */
  public WireReply exactly(List<String> arguments) {
    send(arguments.toArray(String[]::new));
    return readExactly();
  }

  public WireReply readExactly() {
    try {
      String line = line();
      char kind = line.charAt(0);
      String text = line.substring(1);
      if ("$=".indexOf(kind) >= 0 && !text.equals("-1")) {
        return new WireReply('$' == kind ? '"' : kind, bytes(Integer.parseInt(text)), List.of());
      }
      int count = "*~>%".indexOf(kind) < 0 ? 0 : Integer.parseInt(text) * (kind == '%' ? 2 : 1);
      List<WireReply> items = new ArrayList<>();
      while (items.size() < count) {
        items.add(readExactly());
      }
      return new WireReply(kind, text, items);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String answer() throws IOException {
    String line = line();
    String rest = line.substring(1);
    return switch (line.charAt(0)) {
      case '$', '=' -> rest.equals("-1") ? "nil" : bytes(Integer.parseInt(rest));
      case '_' -> "nil";
      case '*', '~', '>' -> rest.equals("-1") ? "nil" : all(Integer.parseInt(rest));
      case '%' -> all(2 * Integer.parseInt(rest));
      default -> line;
    };
  }

  private String all(int count) throws IOException {
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      answers.add(answer());
    }
    return answers.toString();
  }

  private String bytes(int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    in.skipNBytes(2);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\r'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.write(next);
    }
    if (in.read() != '\n') {
      throw new IOException("a line without its end");
    }
    return line.toString(StandardCharsets.ISO_8859_1);
  }

  /** Closes only the output, so replies can still be read. */
  public void closeOutput() throws IOException {
    socket.shutdownOutput();
  }

  /** Closes without reading, in order or with a reset. What it has written is sent before. */
  void leave(boolean resets) {
    try {
      socket.setTcpNoDelay(true);
      socket.setSoLinger(resets, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    close();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
