package dev.memdi.edge.resp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Keyspaces without leaders answer like those that have some. */
@Timeout(120)
@Tag("cluster")
class LeaderlessCollectionCommandsTest extends CollectionExpectations {
  @Override
  RespNode startNode() {
    return RespNode.start(
        1, "memdi.keyspaces = [ { name = default }, { name = carts, mode = leaderless } ]");
  }

  @Override
  String keyspace() {
    return "carts";
  }
}
