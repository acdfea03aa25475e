package dev.memdi.edge.resp;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.testing.SharedClusters;
import org.apache.pekko.actor.typed.ActorSystem;

/** A server whose users a test adds and removes. It ends with its node. */
public final class GuardedRespNode {
  private final FixedAccess access = new FixedAccess();
  private final int port;

  /** A server of the single node of {@link SharedClusters}. */
  public GuardedRespNode() {
    this(SharedClusters.oneNode().node(0));
  }

  GuardedRespNode(Memdi node) {
    this(node.system(), node);
  }

  GuardedRespNode(ActorSystem<?> system, Memdi node) {
    port = RespNode.serve(system, node, "memdi.access.file = users.conf", node.routers(), access);
  }

  public FixedAccess access() {
    return access;
  }

  public int port() {
    return port;
  }

  /** A client that has not authenticated. */
  public RawRespClient stranger() {
    return new RawRespClient(port);
  }

  /** A client of a new user with these grants. */
  public RawRespClient user(String name, String... grants) {
    access.with(name, "secret of " + name, grants);
    RawRespClient client = stranger();
    String answer = client.call("AUTH", name, "secret of " + name);
    if (!answer.equals("+OK")) {
      throw new IllegalStateException(answer);
    }
    return client;
  }

  /** A client of a user that may do everything. */
  RawRespClient admin() {
    return user("admin", "read,write", "publish,subscribe", "status,operate,manage");
  }
}
