package dev.memdi.multijvm;

import static dev.memdi.multijvm.CrowdSocket.OK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.multijvm.Crowd.Form;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.multijvm.Crowd.Protocol;
import dev.memdi.multijvm.Crowd.Reading;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs the clients of a {@link Crowd}, each on a virtual thread. */
final class CrowdClients {
  private static final String SCRIPT =
      "local r = {} for i = 1, %d do r[i] = redis.call(unpack(ARGV)) end return r";

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Crowd crowd;
  private final String keyspace;
  private final CrowdAnswers answers;
  private final CrowdLibraries libraries;
  private final CountDownLatch connected;
  private final CountDownLatch finished;
  private volatile boolean leaving;

  CrowdClients(Crowd crowd, String keyspace, CrowdCluster cluster, CrowdAnswers answers) {
    this.crowd = crowd;
    this.keyspace = keyspace;
    this.answers = answers;
    libraries = new CrowdLibraries(cluster, keyspace);
    connected = new CountDownLatch(crowd.groups().stream().mapToInt(Group::clients).sum());
    finished =
        new CountDownLatch(
            crowd.groups().stream().filter(Group::finishes).mapToInt(Group::clients).sum());
  }

  /** Returns the key or prefix of the data of a group. */
  static String dataOf(int group) {
    return "data" + group;
  }

  /**
   * Returns when all clients have left. They leave when those that wait for replies have all of
   * them, or when the time is over.
   *
   * @param minTime lets the node fill the buffers of clients that don't read
   * @param event runs when the clients have connected. They don't leave before it has ended
   */
  void run(List<Node> nodes, Duration minTime, Duration maxTime, Callable<?> event)
      throws Exception {
    List<Future<?>> clients = new ArrayList<>();
    try (libraries; // closes last, or a client could open a channel that stays
        threads) {
      try {
        for (int i = 0; i < crowd.groups().size(); i++) {
          Group group = crowd.groups().get(i);
          IntFunction<List<byte[]>> words = words(group, dataOf(i));
          for (int number = 0; number < group.clients(); number++) {
            Node node = nodes.get(number % nodes.size());
            clients.add(threads.submit(client(group, node, number, words.apply(number))));
          }
        }
        var _ = connected.await(maxTime.toMillis(), TimeUnit.MILLISECONDS);
        long begun = System.nanoTime();
        var _ = event.call();
        var _ =
            finished.await(maxTime.toNanos() - (System.nanoTime() - begun), TimeUnit.NANOSECONDS);
        if (!crowd.groups().stream().allMatch(Group::finishes)) {
          TimeUnit.NANOSECONDS.sleep(minTime.toNanos() - (System.nanoTime() - begun));
        }
      } finally {
        leaving = true;
        threads.shutdownNow(); // an interrupt closes the socket of a virtual thread
      }
    }
    for (Future<?> client : clients) {
      if (client.state() == Future.State.FAILED) {
        throw new AssertionError(
            "a client has failed: " + client.exceptionNow(), client.exceptionNow());
      }
    }
  }

  private static IntFunction<List<byte[]>> words(Group group, String data) {
    IntFunction<List<byte[]>> words = group.call().words(data, group.bytes());
    if (group.form() != Form.SCRIPT) {
      return words;
    }
    List<byte[]> eval = bytes("EVAL", SCRIPT.formatted(group.calls()), "0");
    return number -> Stream.concat(eval.stream(), words.apply(number).stream()).toList();
  }

  private Callable<Void> client(Group group, Node node, int number, List<byte[]> words) {
    return () -> {
      try {
        switch (group.protocol()) {
          case RESP, HTTP -> useSocket(group, node, words);
          case GRPC, JAVA -> useLibrary(group, node, number, words);
        }
      } catch (IOException | InterruptedException e) {
        if (group.finishes()) {
          answers.add(leaving ? "unanswered" : "closed: " + e);
        }
      } finally {
        if (group.finishes()) {
          finished.countDown();
        }
      }
      return null;
    };
  }

  private void useLibrary(Group group, Node node, int number, List<byte[]> words)
      throws InterruptedException, ExecutionException {
    awaitOthers();
    for (int round = 0; round < group.rounds() && !leaving; round++) {
      List<CompletableFuture<String>> calls =
          IntStream.range(0, requests(group))
              .mapToObj(_ -> libraries.call(group, node, number, words))
              .toList();
      for (CompletableFuture<String> call : calls) {
        answers.add(call.get());
      }
    }
  }

  private void useSocket(Group group, Node node, List<byte[]> words)
      throws IOException, InterruptedException {
    try (CrowdSocket socket = connect(group, node)) {
      connected.await();
      if (!group.finishes()) {
        for (int round = 0; round < (group.call().listens() ? 1 : group.rounds()); round++) {
          send(group, socket, words);
        }
        while (group.reading() != Reading.NEVER) {
          var _ = read(group, socket);
        }
        new CountDownLatch(1).await(); // until the crowd leaves
      }
      for (int round = 0; round < group.rounds(); round++) {
        // A node may stop reading a pipeline until the client has read the first replies.
        Thread sender = Thread.startVirtualThread(() -> sendUnlessClosed(group, socket, words));
        if (group.reading() == Reading.LATE) {
          sender.join();
        }
        for (int i = 0; i < requests(group); i++) {
          answers.add(read(group, socket));
        }
        sender.join();
      }
    }
  }

  private CrowdSocket connect(Group group, Node node) throws IOException {
    try {
      if (group.protocol() == Protocol.HTTP) {
        return new CrowdSocket(node.url("/").getPort(), group.reading());
      }
      CrowdSocket socket = new CrowdSocket(node.respPort(), group.reading());
      try {
        socket.sendCommand(bytes("CLIENT", "KEYSPACE", keyspace));
        socket.flush();
        String reply = socket.readReply();
        if (!reply.equals(OK)) {
          throw new IOException(reply);
        }
        return socket;
      } catch (IOException e) {
        socket.close();
        throw e;
      }
    } finally {
      connected.countDown();
    }
  }

  private void awaitOthers() throws InterruptedException {
    connected.countDown();
    connected.await();
  }

  private void sendUnlessClosed(Group group, CrowdSocket socket, List<byte[]> words) {
    try {
      send(group, socket, words);
    } catch (IOException closed) {
      // The reader counts it, after any refusal that the node has sent before it closed.
    }
  }

  private void send(Group group, CrowdSocket socket, List<byte[]> words) throws IOException {
    boolean multi = group.form() == Form.MULTI;
    socket.write(multi ? "MULTI\r\n" : "");
    for (int i = 0; i < (multi ? group.calls() : requests(group)); i++) {
      if (group.protocol() == Protocol.RESP) {
        socket.sendCommand(words);
      } else if (group.call().listens()) {
        socket.sendRequest("GET", "/watch?keyspace=" + keyspace, new byte[0]);
      } else if (group.call().equals(CrowdGenerator.PAGE)) {
        String prefix = new String(words.get(1), ISO_8859_1);
        String target = "/kv?limit=1000&prefix=" + prefix + "&keyspace=" + keyspace;
        socket.sendRequest("GET", target, new byte[0]);
      } else {
        String target = "/kv/" + new String(words.get(1), ISO_8859_1) + "?keyspace=" + keyspace;
        boolean put = words.size() > 2;
        socket.sendRequest(put ? "PUT" : "GET", target, put ? words.get(2) : new byte[0]);
      }
    }
    socket.write(multi ? "EXEC\r\n" : "");
    socket.flush();
  }

  /** A transaction has one answer: its first error, if any. */
  private static String read(Group group, CrowdSocket socket) throws IOException {
    if (group.protocol() == Protocol.HTTP) {
      int status = socket.readResponse();
      return status / 100 == 2 ? OK : "HTTP-" + status;
    }
    String answer = OK;
    for (int i = 0; i < (group.form() == Form.MULTI ? group.calls() + 2 : 1); i++) {
      String reply = socket.readReply();
      answer = answer.equals(OK) ? reply : answer;
    }
    return answer;
  }

  /** Returns the number of answers in a round. */
  private static int requests(Group group) {
    return group.form() == Form.PIPELINE ? group.calls() : 1;
  }

  private static List<byte[]> bytes(String... words) {
    return Stream.of(words).map(word -> word.getBytes(ISO_8859_1)).toList();
  }
}
