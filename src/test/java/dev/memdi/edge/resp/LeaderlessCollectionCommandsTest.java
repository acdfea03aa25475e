package dev.memdi.edge.resp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Keyspaces without leaders answer like those that have some. */
@Timeout(120)
@Tag("cluster")
class LeaderlessCollectionCommandsTest extends CollectionExpectations {

  @Override
  String keyspace() {
    return "carts";
  }
}
