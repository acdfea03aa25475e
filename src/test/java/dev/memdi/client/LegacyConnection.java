package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.client.protocol.ChangesAnswer;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ChangesRequest;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.NodeAnswer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;

/** Sends the requests of a watch as the clients of releases up to 0.3.0 do, one at a time. */
final class LegacyConnection implements AutoCloseable {
  private final NodeSocket node;
  private final ClusterMap map;

  LegacyConnection(int port) throws IOException, NotConnectedException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    node = NodeSocket.over(socket.getInputStream(), socket.getOutputStream(), socket);
    node.command(List.of("MEMDI", "HELLO", "3"));
    node.flush();
    map = NodeSocket.mapOf(node.next());
  }

  int shards() {
    return map.leaders().size();
  }

  Changes poll(ChangesQuestion question) throws IOException {
    ByteWriter request = new ByteWriter();
    new ChangesRequest(1, map.keyspace(), question.withShards(0)).write(request);
    node.write(List.of(Bytes.utf8("MEMDI"), Bytes.utf8("DO"), request.toBytes()));
    node.flush();
    if (node.next() instanceof RespMessage.Push(var words)
        && NodeAnswer.of(words.get(1)) instanceof ChangesAnswer answer) {
      return answer.changes();
    }
    throw new AssertionError("no changes for " + question);
  }

  @Override
  public void close() {
    node.close();
  }
}
