package dev.memdi.edge.grpc.admin;

import com.google.protobuf.ByteString;
import dev.memdi.grpc.v1.SnapshotResponse;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;

/** Puts the items of a snapshot together, as the .proto file tells a client to. */
final class SnapshotStreamReader {
  final Map<String, SnapshotResponse.Head> heads = new TreeMap<>();

  /** The names and values of each key. A plain value has the empty name. */
  final Map<String, Map<String, String>> keys = new TreeMap<>();

  int largestResponse;
  long revision = -1;

  SnapshotStreamReader read(Iterator<SnapshotResponse> responses) {
    String key = "";
    ByteString name = ByteString.EMPTY;
    ByteString value = ByteString.EMPTY;
    while (responses.hasNext()) {
      SnapshotResponse response = responses.next();
      revision = response.getRevision();
      largestResponse = Math.max(largestResponse, response.getSerializedSize());
      for (SnapshotResponse.Item item : response.getItemsList()) {
        if (item.hasHead()) {
          key = item.getHead().getKey().toStringUtf8();
          heads.put(key, item.getHead());
          keys.put(key, new TreeMap<>());
        }
        name = name.concat(item.getName());
        value = value.concat(item.getValue());
        if (!item.getMore()) {
          keys.get(key).put(name.toStringUtf8(), value.toStringUtf8());
          name = ByteString.EMPTY;
          value = ByteString.EMPTY;
        }
      }
    }
    return this;
  }
}
