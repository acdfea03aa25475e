package dev.memdi;

import static dev.memdi.SampleClient.isOverADay;
import static dev.memdi.SampleClient.items;
import static dev.memdi.SampleClient.truth;
import static dev.memdi.SampleClient.tuple;
import static dev.memdi.SampleCluster.await;

import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The leaderless keyspace in the samples since release 0.6.0. It has a lock that is held and one
 * that is released. The key "fence" has the held lock's revision, which is its fencing token.
 */
final class LockSamples {
  private LockSamples() {}

  static Map<String, String> answers(Memdi node, SampleClient client, Set<String> answered) {
    client.call("CLIENT KEYSPACE presence");
    Map<String, String> found = new TreeMap<>();
    found.put(
        "locks",
        tuple(
            items(client.call("KEYS *")).sorted().toList().toString(),
            client.read("GET plain"),
            client.read("SET lock eve NX"),
            client.read("GET lock"),
            isOverADay(client.call("TTL lock"))));
    long fence = Long.parseLong(client.call("GET fence").text());
    found.put("directory: a lock's fence", truth(revision(node, "lock") == fence));
    found.put("a released lock", client.read("SET released eve NX"));
    found.put("directory: a new lock's fence", truth(revision(node, "released") > fence));
    found.put("a new lock", client.read("DELIFEQ released eve"));
    found.keySet().retainAll(answered);
    return found;
  }

  private static long revision(Memdi node, String key) {
    KeyValues locks = node.keyspace("presence").with(Consistency.LINEARIZABLE);
    return await(locks.get(Key.utf8(key))).orElseThrow().revision().index();
  }
}
