import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.MemdiClient;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.grpc.v1.GetManyRequest;
import dev.memdi.grpc.v1.GetRequest;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.RunCommandRequest;
import dev.memdi.grpc.v1.SetRequest;
import io.grpc.ManagedChannelBuilder;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// The clients of `bench/ways.py`. They stay up between measurements.
///
/// Each line of input is `WAY PORT KEYSPACE KEYS COUNT COMMAND...`, and is answered with an empty line after COUNT
/// requests, one at a time. Each `#` in the command is the number of one of KEYS keys. A way uses its own call for
/// GET, SET and MGET, and its call for Redis commands otherwise. An error ends the program.
class Ways {
  interface Request {
    void run() throws IOException;
  }

  interface Way {
    Request prepare(List<String> words);
  }

  public static void main(String[] arguments) {
    try {
      serve(new BufferedReader(new InputStreamReader(System.in, ISO_8859_1)));
      System.exit(0);
    } catch (IOException | RuntimeException e) {
      System.out.println(e.toString().replace('\n', ' '));
      System.exit(1);
    }
  }

  static void serve(BufferedReader in) throws IOException {
    Map<List<String>, Way> ways = new HashMap<>();
    Map<List<String>, List<Request>> prepared = new HashMap<>();
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      List<String> words = List.of(line.split(" "));
      List<String> target = words.subList(0, 3);
      if (!ways.containsKey(target)) {
        ways.put(target, open(words.get(0), Integer.parseInt(words.get(1)), words.get(2)));
      }
      List<String> command = words.subList(5, words.size());
      int keys = Integer.parseInt(words.get(3));
      List<Request> requests =
          prepared.computeIfAbsent(
              List.of(target.toString(), command.toString()),
              _ ->
                  IntStream.range(0, keys)
                      .mapToObj(key -> command.stream().map(it -> it.replace("#", "" + key)))
                      .map(each -> ways.get(target).prepare(each.toList()))
                      .toList());
      for (int i = Integer.parseInt(words.get(4)); i > 0; i--) {
        requests.get(i % keys).run();
      }
      System.out.println();
    }
  }

  static Way open(String way, int port, String keyspace) throws IOException {
    return switch (way) {
      case "resp" -> resp(new Line(port), keyspace);
      case "http" -> http(new Line(port));
      case "grpc" -> grpc(port);
      case "java" -> java(MemdiClient.connect("memdi://127.0.0.1:" + port).keyValues());
      case "embedded" -> java(embedded());
      default -> throw new IllegalArgumentException("no way is named " + way);
    };
  }

  static Way resp(Line line, String keyspace) throws IOException {
    Way way =
        words -> {
          byte[] request =
              words.stream()
                  .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
                  .collect(Collectors.joining("", "*" + words.size() + "\r\n", ""))
                  .getBytes(ISO_8859_1);
          return () -> {
            line.send(request);
            for (long missing = 1; missing > 0; missing--) {
              String head = line.read();
              switch (head.charAt(0)) {
                case '*' -> missing += Long.parseLong(head.substring(1));
                case '$' -> line.skip(Long.parseUnsignedLong(head.substring(1)) + 2); // never null
                case '-' -> throw new IOException(head);
                default -> {}
              }
            }
          };
        };
    way.prepare(List.of("CLIENT", "KEYSPACE", keyspace)).run();
    return way;
  }

  static Way http(Line line) {
    return words -> {
      byte[] request =
          switch (words.getFirst()) {
            case "GET" -> request("GET /kv/" + words.get(1), "");
            case "SET" -> request("PUT /kv/" + words.get(1), words.get(2));
            case "MGET" -> request("POST /mget", json("keys", words.subList(1, words.size())));
            default -> request("POST /command", json("words", words));
          };
      return () -> {
        line.send(request);
        String status = line.read();
        if (!status.startsWith("HTTP/1.1 2")) {
          throw new IOException(status);
        }
        long length = 0;
        boolean isChunked = false;
        for (String header = line.read(); !header.isEmpty(); header = line.read()) {
          isChunked |= header.equals("Transfer-Encoding: chunked");
          if (header.startsWith("Content-Length: ")) {
            length = Long.parseLong(header.substring("Content-Length: ".length()));
          }
        }
        line.skip(length);
        while (isChunked) {
          length = Long.parseLong(line.read(), 16);
          line.skip(length + 2);
          isChunked = length > 0;
        }
      };
    };
  }

  static byte[] request(String target, String body) {
    return "%s HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(target, body.length(), body)
        .getBytes(ISO_8859_1);
  }

  static String json(String name, List<String> words) {
    return "{\"" + name + "\":[\"" + String.join("\",\"", words) + "\"]}";
  }

  static Way grpc(int port) {
    var stub =
        KeyValueGrpc.newBlockingStub(
            ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .directExecutor()
                .build());
    return texts -> {
      List<ByteString> words = texts.stream().map(ByteString::copyFromUtf8).toList();
      List<ByteString> rest = words.subList(1, words.size());
      return switch (texts.getFirst()) {
        case "GET" -> () -> stub.get(GetRequest.newBuilder().setKey(rest.get(0)).build());
        case "SET" ->
            () ->
                stub.set(SetRequest.newBuilder().setKey(rest.get(0)).setValue(rest.get(1)).build());
        case "MGET" -> () -> stub.getMany(GetManyRequest.newBuilder().addAllKeys(rest).build());
        default ->
            () -> stub.runCommand(RunCommandRequest.newBuilder().addAllWords(words).build());
      };
    };
  }

  /** The node's settings are system properties. */
  static KeyValues embedded() {
    Config config = Memdi.configure(ConfigFactory.load());
    Memdi memdi = Memdi.get(ActorSystem.create(Behaviors.empty(), "application", config));
    memdi.whenReady().toCompletableFuture().join();
    return memdi.keyValues();
  }

  static Way java(KeyValues store) {
    return texts -> {
      List<Bytes> words = texts.stream().map(Bytes::utf8).toList();
      List<Key> keys = new ArrayList<>();
      texts.stream().skip(1).limit(texts.getFirst().equals("MGET") ? words.size() : 1)
          .forEach(text -> keys.add(Key.utf8(text)));
      Supplier<CompletionStage<?>> call =
          switch (texts.getFirst()) {
            case "GET" -> () -> store.get(keys.getFirst());
            case "SET" -> () -> store.set(keys.getFirst(), words.get(2));
            case "MGET" -> () -> store.getMany(keys);
            default -> () -> store.call(words);
          };
      return () -> call.get().toCompletableFuture().join();
    };
  }

  /** A connection whose answers are read line by line. */
  static final class Line {
    private final Socket socket;
    private final InputStream in;

    Line(int port) throws IOException {
      socket = new Socket("127.0.0.1", port);
      socket.setTcpNoDelay(true);
      in = new BufferedInputStream(socket.getInputStream(), 1 << 17);
    }

    void send(byte[] request) throws IOException {
      socket.getOutputStream().write(request);
    }

    String read() throws IOException {
      StringBuilder line = new StringBuilder();
      for (int next = in.read(); next != '\r'; next = in.read()) {
        if (next < 0) {
          throw new IOException("the node has closed the connection");
        }
        line.append((char) next);
      }
      skip(1);
      return line.toString();
    }

    void skip(long bytes) throws IOException {
      in.skipNBytes(bytes);
    }
  }
}
