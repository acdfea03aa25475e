package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that connect and do nothing leave a node the files that its log needs. */
@Tag("long")
class OpenFilesIT {
  private static final int MAX_FILES = 300;
  private static final String LARGE = "v".repeat(50_000);

  private static Process start(Path folder, int resp) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("node", "--stop-with-parent", "--name", "a"));
    arguments.addAll(List.of("--http", "127.0.0.1:" + Ports.free(), "--resp", "127.0.0.1:" + resp));
    arguments.addAll(List.of("--cluster", "127.0.0.1:" + Ports.free()));
    arguments.addAll(List.of("--data", folder.resolve("data").toString()));
    for (String setting :
        List.of(
            "memdi.cluster.expect=1",
            "memdi.cluster.replicas=1",
            "memdi.cluster.shards=1",
            "memdi-journal.segment-bytes=64KiB")) {
      arguments.addAll(List.of("--set", setting));
    }
    ProcessBuilder node = MemdiProcess.of(List.of(), arguments);
    List<String> command = new ArrayList<>(List.of("sh", "-c"));
    command.add("ulimit -n " + MAX_FILES + " && exec \"$0\" \"$@\"");
    command.addAll(node.command());
    return node.command(command).redirectOutput(folder.resolve("log").toFile()).start();
  }

  private static String set(Socket client, int key) throws IOException {
    client.getOutputStream().write("SET k%d %s\r\n".formatted(key, LARGE).getBytes(US_ASCII));
    return line(client);
  }

  /** Returns the line that the client has received, or nothing if none arrives at once. */
  private static String line(Socket client) throws IOException {
    try {
      String line =
          new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII)).readLine();
      return line == null ? "closed" : line;
    } catch (SocketTimeoutException e) {
      return "";
    }
  }

  @Test
  void idleClientsLeaveFilesForTheLog(@TempDir Path folder) throws Exception {
    int resp = Ports.free();
    Process node = start(folder, resp);
    List<Socket> clients = new ArrayList<>();
    try {
      Socket[] first = new Socket[1];
      Await.until(
          "the first write",
          () -> {
            first[0] = new Socket(InetAddress.getLoopbackAddress(), resp);
            clients.add(first[0]);
            return Await.unless(set(first[0], 0).equals("+OK"), "it is not done");
          });
      String told = "";
      while (told.isEmpty() && clients.size() < MAX_FILES) {
        Socket idle = new Socket(InetAddress.getLoopbackAddress(), resp);
        clients.add(idle);
        idle.setSoTimeout(20);
        told = line(idle);
      }
      assertThat(told).isEqualTo("-ERR max number of clients reached");
      for (int key = 0; key < 20; key++) { // each needs a segment of its own
        assertThat(set(first[0], key)).isEqualTo("+OK");
      }
    } finally {
      node.destroyForcibly();
      for (Socket client : clients) {
        client.close();
      }
    }
  }
}
