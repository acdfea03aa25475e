package dev.memdi.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Main;
import dev.memdi.cli.admin.Ended;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code memdi} sends to a server that reads each request and then fails. */
@Timeout(60)
class LostAnswerTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private ServerSocket server;
  private volatile String answer = "";
  private volatile String laterAnswer = "";

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::serve);
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  private void serve() {
    while (!server.isClosed()) {
      try (Socket connection = server.accept()) {
        var in = new BufferedReader(new InputStreamReader(connection.getInputStream(), ISO_8859_1));
        StringBuilder request = new StringBuilder(in.readLine().replace("HTTP/1.1", ""));
        int length = 0;
        for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
          if (line.startsWith("Content-Length: ")) {
            length = Integer.parseInt(line.substring("Content-Length: ".length()));
          }
        }
        for (int i = 0; i < length; i++) {
          request.append((char) in.read());
        }
        requests.add(request.toString());
        String next = requests.size() == 1 ? answer : laterAnswer;
        connection.getOutputStream().write(next.getBytes(ISO_8859_1));
      } catch (IOException e) {
        return; // the test is over
      }
    }
  }

  private Ended memdi(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--at", "http://127.0.0.1:" + server.getLocalPort()));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine(_ -> {}, arguments)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(all.toArray(String[]::new));
    return new Ended(code, out.toString(), err.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "cli del lock --if-revision 2,         3",
    "cli incr visits,                      3",
    "cli expire a 10,                      3",
    "cli sadd a b,                         3",
    "stop n1 --yes,                        1",
    "set memdi.requests.timeout --default, 1"
  })
  void changeIsSentOnce(String command, int code) {
    Ended ended = memdi(command.split(" "));

    assertThat(requests).as(ended.err()).hasSize(1);
    assertThat(ended.code()).isEqualTo(code);
  }

  @Test
  void errorOfAProxyDoesNotMeanThatNothingWasDone() {
    answer = "HTTP/1.1 502 Bad Gateway\r\nConnection: close\r\n\r\n\u001b]0;title\u0007";
    Ended ended = memdi("cli", "incr", "visits");

    assertThat(ended.code()).isEqualTo(3);
    assertThat(ended.err()).contains("502").doesNotContain("\u001b");
  }

  @Test
  void partOfAValueIsNotPrinted() {
    answer = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 9\r\n\r\nhalf";
    Ended ended = memdi("cli", "hget", "a", "b");

    assertThat(ended.code()).isEqualTo(1);
    assertThat(ended.out()).isEmpty();
  }

  @Test
  void watchAsksAgainForAnEventThatWasCutOff() {
    String begun = "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nid: 1\n\nid: 2\nevent: change\n";
    answer = begun;
    laterAnswer = begun + "data: {\"changes\":[{\"key\":\"a\",\"value\":\"b\"}]}\n\n";

    assertThat(memdi("cli", "watch", "--count", "1").out()).isEqualTo("set a b\n");
    assertThat(requests).containsExactly("GET /watch ", "GET /watch?from=1 ");
  }

  @Test
  void argumentsAreSentAsTheyAre(@TempDir Path folder) throws IOException {
    String file = "@" + Files.writeString(folder.resolve("alice"), "secret");
    memdi("cli", "set", "k", file);
    memdi("cli", "set", "k", "@@version${user.home}");
    memdi("set", "memdi.requests.timeout", "@@b");

    assertThat(requests)
        .containsExactly(
            "PUT /kv/k " + file,
            "PUT /kv/k @@version${user.home}",
            "PUT /cluster/settings/memdi.requests.timeout?timeout=15s @@b");
  }

  @Test
  void doubtfulArgumentsAreNotSent() {
    assertThat(memdi("cli", "set", "k", "M\uFFFDller").err()).contains("LC_ALL=C.UTF-8");
    assertThat(memdi("cli", "set", "k", "-hello").code()).isEqualTo(2);
    assertThat(memdi("cli", "del", "k", "--if-revision", "").code()).isEqualTo(2);
    assertThat(memdi("cli", "del", "--prefix", "").code()).isEqualTo(2);
    assertThat(memdi("cli", "sett", "del", "k").err()).contains("there is no command 'sett'");
    assertThat(memdi("cli", "batch", "none.json").code()).isEqualTo(2);
    assertThat(requests).isEmpty();
  }
}
