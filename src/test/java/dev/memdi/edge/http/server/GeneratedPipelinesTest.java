package dev.memdi.edge.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Operation;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.edge.http.RawHttpClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each accepted request of a pipeline gets its answer, in order, and no other request runs. */
@Timeout(600)
public class GeneratedPipelinesTest extends HttpEdgeFixture {
  private static final int MAX_VALUE = 3 << 20;
  private static final String SHORTEST = "GET /x HTTP/1.1\nHost:a\n\n";
  private static final String UNWANTED =
      "PUT /kv/unwanted HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx";

  /** Headers that must not move the end of a request. */
  private static final List<String> ODD_HEADERS =
      List.of(
          "X: " + "x".repeat(30_000) + "\r\n",
          "X: caf\u00e9\r\n",
          "X: \u00f0\n",
          "X: folded\r\n Content-Length: 7\r\n",
          "X-Content-Length: 7\r\n",
          "Connection: keep-alive, closet\r\n");

  enum Body {
    NONE,
    LENGTH,
    ONE_CHUNK,
    CHUNKS
  }

  enum End {
    CLOSE_HEADER,
    SECOND_CLOSE_HEADER,
    FOLDED_CLOSE_HEADER,
    HTTP_1_0,
    HALF_CLOSE,
    HALF_CLOSE_IN_A_BODY
  }

  @Override
  public LiveSettings settings() {
    return LiveSettings.of(
        ConfigFactory.parseString("memdi { node.http.port = 0, limits.value = " + MAX_VALUE + "}"));
  }

  private static long[] seeds() {
    return LongStream.range(0, TestProfile.count(5, 200))
        .map(i -> TestProfile.firstSeed() + i)
        .toArray();
  }

  /** A status, and the body if it is a value. */
  private record Expected(int status, String value) {}

  /** The bytes of a pipeline, and what they must cause. */
  private static final class Pipeline {
    final StringBuilder bytes = new StringBuilder();
    final List<Expected> answers = new ArrayList<>();
    final List<String> writes = new ArrayList<>();
    final Random random;
    final String prefix;

    Pipeline(long seed, Object name) {
      prefix = name + "-" + seed + "-";
      random = new Random(prefix.hashCode());
    }

    @SafeVarargs
    final <T> T oneOf(T... choices) {
      return choices[random.nextInt(choices.length)];
    }

    Pipeline addAny() {
      for (int i = random.nextInt(8); i > 0; i--) {
        bytes.append(oneOf("", "", "", "\r\n", "\n\n\n"));
        switch (random.nextInt(8)) {
          case 0 -> addShortest(oneOf(5, 700));
          case 1 -> addRefusedBody();
          default -> {
            String value = addPut("1.1", oneOf("", "", "Expect: 100-continue\r\n"));
            if (random.nextBoolean()) {
              bytes.append("GET /kv/%s HTTP/1.1\r\nHost: a\r\n\r\n".formatted(writes.getLast()));
              answers.add(new Expected(200, value));
            }
          }
        }
      }
      return this;
    }

    void addShortest(int count) {
      bytes.append(SHORTEST.repeat(count));
      for (int i = 0; i < count; i++) {
        answers.add(new Expected(404, ""));
      }
    }

    private void addRefusedBody() {
      add("PUT /nowhere HTTP/1.1", "", oneOf(Body.values()), value());
      answers.add(new Expected(404, ""));
    }

    String addPut(String version, String headers) {
      Body body = version.equals("1.0") ? oneOf(Body.NONE, Body.LENGTH) : oneOf(Body.values());
      String value = body == Body.NONE ? "" : value();
      addPut(version, headers + oneOf("", oneOf(ODD_HEADERS.toArray(String[]::new))), body, value);
      return value;
    }

    void addPut(String version, String headers, Body body, String value) {
      writes.add(prefix + writes.size());
      add("PUT /kv/%s HTTP/%s".formatted(writes.getLast(), version), headers, body, value);
      answers.add(new Expected(201, ""));
    }

    /** Values look like requests, like chunks, or like nothing. */
    private String value() {
      int size =
          random.nextInt(oneOf(3, 100, 100, 5_000, 70_000, TestProfile.size(200_000, MAX_VALUE)));
      String unit = oneOf(UNWANTED, SHORTEST, "\n", "0\r\n\r\n", "abcdefg");
      return unit.repeat(size / unit.length() + 1).substring(0, size);
    }

    private void add(String line, String headers, Body body, String value) {
      String end = oneOf("\r\n", "\r\n", "\n");
      bytes.append(line + end + "Host: a" + end + headers);
      if (body == Body.NONE) {
        bytes.append(end);
      } else if (body == Body.LENGTH) {
        bytes.append(oneOf("Content-Length: ", "content-LENGTH:\t000") + value.length());
        bytes.append(end + end + value);
      } else {
        bytes.append(oneOf("Transfer-Encoding: ", "transfer-encoding:") + "chunked" + end + end);
        int max = body == Body.ONE_CHUNK ? 0 : Math.max(value.length() / 500, oneOf(1, 9, 20_000));
        for (int at = 0, size; at < value.length(); at += size) {
          size = max == 0 ? value.length() : Math.min(value.length() - at, 1 + random.nextInt(max));
          bytes.append(oneOf("%x", "00%X", "%x ", "%x;a=\"1\"").formatted(size) + end);
          bytes.append(value, at, at + size).append(end);
        }
        bytes.append("0" + end + oneOf("", "Content-Length: 7" + end) + end);
      }
    }

    /** Sends the bytes in packets of random sizes. */
    void sendTo(Socket socket) throws IOException {
      byte[] all = bytes.toString().getBytes(ISO_8859_1);
      int max = Math.max(all.length / 500, oneOf(1, 20, 1_500, 70_000, 1 << 30));
      socket.setTcpNoDelay(true);
      for (int at = 0, size; at < all.length; at += size) {
        size = Math.min(all.length - at, 1 + random.nextInt(max));
        socket.getOutputStream().write(all, at, size);
        Thread.yield(); // so that the server reads this packet alone
      }
    }
  }

  private List<String> writes(String prefix) {
    synchronized (router) {
      return router.requests.stream()
          .map(request ->
              request.operation() instanceof Operation.Set set ? set.key().bytes().utf8() : "")
          .filter(key -> key.startsWith(prefix) || key.equals("unwanted"))
          .toList();
    }
  }

  private void check(Pipeline pipeline, boolean halfCloses) throws Exception {
    try (RawHttpClient client = new RawHttpClient(connect())) {
      FutureTask<Boolean> sent =
          new FutureTask<>(() -> {
            pipeline.sendTo(client.socket);
            if (halfCloses) {
              client.socket.shutdownOutput();
            }
            return true;
          });
      Thread.ofPlatform().start(sent);
      for (Expected expected : pipeline.answers) {
        RawHttpClient.Answer answer = client.answer();
        if (answer.head().contains("HTTP/1.1 100 Continue")) {
          answer = client.answer();
        }
        assertThat(answer.head())
            .as("%s: %.300s", pipeline.prefix, answer.body())
            .first()
            .asString()
            .startsWith("HTTP/1.1 " + expected.status);
        assertThat(expected.status != 200 || answer.body().equals(expected.value))
            .as("%s: the value is the one that was sent", pipeline.prefix)
            .isTrue();
      }
      assertThat(client.isAtEnd()).as(pipeline.prefix).isTrue();
      sent.get();
    }
    assertThat(writes(pipeline.prefix)).isEqualTo(pipeline.writes);
  }

  @ParameterizedTest
  @EnumSource
  void clientThatReadsGetsTheAnswerToEachAcceptedRequest(End end) throws Exception {
    for (long seed : seeds()) {
      Pipeline pipeline = new Pipeline(seed, end).addAny();
      switch (end) {
        case CLOSE_HEADER -> pipeline.addPut("1.1", "Connection: x, Close\r\n");
        case SECOND_CLOSE_HEADER -> pipeline.addPut("1.1", "Connection: x\nConnection: close\n");
        case FOLDED_CLOSE_HEADER -> pipeline.addPut("1.1", "Connection: x\nConnection:\n close\n");
        case HTTP_1_0 -> pipeline.addPut("1.0", "", Body.LENGTH, pipeline.value());
        case HALF_CLOSE -> {}
        case HALF_CLOSE_IN_A_BODY -> {
          pipeline.bytes.append(
              "PUT /kv/unwanted HTTP/1.1\r\nHost: a\r\n"
                  + pipeline.oneOf("Content-Length: 9\n\nx", "Transfer-Encoding: chunked\n\n9\nx"));
          pipeline.answers.add(new Expected(400, ""));
        }
      }
      boolean halfCloses = end == End.HALF_CLOSE || end == End.HALF_CLOSE_IN_A_BODY;
      pipeline.bytes.append(halfCloses ? "" : UNWANTED);
      check(pipeline, halfCloses);
      router.reset();
    }
  }

  @ParameterizedTest
  @EnumSource
  void longPipelineFollowsALargeBody(Body body) throws Exception {
    Pipeline pipeline = new Pipeline(1, body);
    pipeline.addPut("1.1", "", body, "x".repeat(2_000_000));
    pipeline.addShortest(2_500);
    try (RawHttpClient client = new RawHttpClient(connect())) {
      client.send(pipeline.bytes.toString());
      assertThat(client.answer().status()).contains("201");
      for (int i = 1; i < pipeline.answers.size(); i++) {
        assertThat(client.answer().status()).contains("404");
      }
    }
  }

  @Test
  void chunkAboveTheLimitOfValuesGets413() throws Exception {
    Pipeline pipeline = new Pipeline(1, "large");
    pipeline.add("PUT /kv/unwanted HTTP/1.1", "", Body.ONE_CHUNK, "x".repeat(MAX_VALUE + 1));
    pipeline.answers.add(new Expected(413, ""));
    pipeline.addPut("1.1", "");
    check(pipeline, true);
  }

  @Test
  void endlessTrailersAreRefusedEvenIfTheyLookLikeChunks() throws Exception {
    try (RawHttpClient client = new RawHttpClient(connect())) {
      client.send("PUT /kv/unwanted HTTP/1.1\nHost: a\nTransfer-Encoding: chunked\n\n0\n");
      client.send(("0;" + "a".repeat(100) + "\n").repeat(30_000));
      assertThat(client.line()).doesNotContain("201");
    } catch (SocketException reset) {
      // Pekko may break the connection off before the answer
    }
    assertThat(writes("unwanted")).isEmpty();
  }

  /** The node need not have received all of a long pipeline when the connection breaks. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientThatLeavesCausesAPrefixOfItsWrites(boolean resets) throws Exception {
    List<Pipeline> pipelines = new ArrayList<>();
    for (long seed : seeds()) {
      Pipeline pipeline = new Pipeline(seed, "left-" + resets);
      for (int i = 0; i < 5; i++) {
        pipeline.addPut("1.1", "");
      }
      pipeline.bytes.append(UNWANTED, 0, pipeline.random.nextInt(UNWANTED.length()));
      pipelines.add(pipeline);
      try (Socket socket = connect()) {
        socket.setSoLinger(resets, 0);
        pipeline.sendTo(socket);
      }
    }
    check(new Pipeline(1, "later").addAny(), true);
    for (Pipeline pipeline : pipelines) {
      List<String> writes = writes(pipeline.prefix);
      assertThat(writes).isEqualTo(pipeline.writes.subList(0, writes.size()));
    }
  }

  /** The pipeline fits in one read, so the node has received all of it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void receivedRequestsRunAlthoughTheirClientHasLeft(boolean resets) throws Exception {
    for (long seed : seeds()) {
      Pipeline pipeline = new Pipeline(seed, "gone-" + resets);
      pipeline.bytes.append(pipeline.oneOf("", "GET /watch HTTP/1.1\r\nHost: a\r\n\r\n"));
      for (int i = 0; i < 12; i++) {
        pipeline.addPut("1.1", "", pipeline.oneOf(Body.values()), "xy");
      }
      try (RawHttpClient client = new RawHttpClient(connect())) {
        client.send(RawHttpClient.GET);
        client.answer();
        client.socket.setSoLinger(resets, 0);
        client.send(pipeline.bytes.toString());
      }
      Await.value(pipeline.prefix, () -> writes(pipeline.prefix), pipeline.writes::equals);
    }
  }

  /** Requests with one long or wrong part, which need no user. */
  private static List<String> oddRequests() {
    List<String> requests = new ArrayList<>();
    String live = "GET /health/live HTTP/1.1\r\nHost: a\r\n";
    for (String unit :
        List.of("a", "/", "/a", "/.", "/..", "%2F", "a=b&", "(", "a,", ";a=b", "1:")) {
      String many = unit.repeat(30_000 / unit.length());
      for (String target : List.of("/%s", "/./%s", "/%s/..", "/health/live?%s", "http://%s/./")) {
        requests.add(
            "GET "
                + target.formatted(many.repeat(TestProfile.size(2, 10)))
                + " HTTP/1.1\r\nHost: a\r\n\r\n");
      }
      for (String name :
          List.of(
              "Content-Type: ",
              "Content-Type: a/b",
              "Content-Encoding: ",
              "Connection: ",
              "Expect: ",
              "Upgrade: ",
              "Transfer-Encoding: ",
              "Sec-WebSocket-Protocol: ",
              "Authorization: Basic ",
              "Origin: http://",
              "Accept: ",
              "X")) {
        requests.add(live + name + many + "\r\n\r\n");
      }
      requests.add("GET /health/live HTTP/1.1\r\nHost: " + many + "\r\n\r\n");
    }
    requests.add(live + "Content-Type: a/b, c/d\r\n\r\n");
    requests.add(live + "Expect: 100-continue\r\nContent-Length: 5\r\n\r\n");
    requests.add(live + "Content-Length: 5000000000\r\n\r\n");
    requests.add(live + "Content-Length: 99999999999999999999\r\n\r\n");
    requests.add(live + "Content-Length: 5\r\n\r\nx");
    requests.add(live + "Transfer-Encoding: chunked\r\n\r\nxyz\r\n");
    requests.add(live + "Transfer-Encoding: chunked\r\n\r\n1\r\nxyz\r\n");
    requests.add(live + "Transfer-Encoding: chunked\r\n\r\n" + "f".repeat(20) + "\r\n");
    requests.add("GET /health/live HTTP/1.1\r\nHost: a:99999999999\r\n\r\n");
    requests.add("GET http://a:99999999999/ HTTP/1.1\r\nHost: a\r\n\r\n");
    requests.add("GET /health/live HTTP/1.1\r\nHost:\r\n\r\n");
    for (String line : List.of("PUT /kv/a HTTP/1.0", "PUT HTTP/1.1\nHTTP/1.0")) {
      requests.add(line + "\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n");
    }
    requests.add("GET ftp://a/ HTTP/1.1\r\nHost: a\r\n\r\n");
    requests.add("GET ftp://a/ HTTP/1.0\r\n\r\n");
    requests.add("CONNECT a:1 HTTP/1.1\r\nHost: a\r\n\r\n");
    return requests;
  }

  @Test
  void oddRequestIsAnsweredAndNotLogged() throws Exception {
    try (LogLines log = new LogLines("ROOT")) {
      for (String request : oddRequests()) {
        try (RawHttpClient client = new RawHttpClient(connect())) {
          client.send(request);
          client.socket.shutdownOutput();
          assertThat(client.line()).as("%.100s", request).matches("HTTP/1.1 [234].*");
        }
      }
      system().classicSystem().log().warning("last"); // Pekko logs in order, but later
      Await.that("Pekko has logged", () -> log.lines().contains("last"));
      assertThat(log.lines()).map("%.200s"::formatted).containsExactly("last");
    }
  }
}
