package dev.memdi.edge.resp;

import dev.memdi.Memdi;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.testing.SharedClusters;

/** A server of the single node of {@link SharedClusters}, whose state a test can reach. */
public final class InspectedServer {
  private final RespBackend backend;
  private final int port;

  public InspectedServer(String settings) {
    Memdi node = SharedClusters.oneNode().node(0);
    RespEdge edge = RespNode.edgeOf(node, settings);
    port = edge.listen(node.system()).toCompletableFuture().join().getPort();
    backend = (RespBackend) RetainedHeap.field(edge, "backend");
  }

  public RespBackend backend() {
    return backend;
  }

  public RawRespClient connect() {
    return new RawRespClient(port);
  }

  /** The server's side of a connection. */
  public Client stateOf(RawRespClient client) {
    long id = Long.parseLong(client.call("CLIENT", "ID").substring(1));
    return backend.clients().withId(id).orElseThrow();
  }
}
