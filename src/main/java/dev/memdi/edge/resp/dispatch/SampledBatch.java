package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.statistics.KeySampling;
import dev.memdi.statistics.LoadSample;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;

/** Offers the commands of a {@link BatchRecord} to the node's running samples of keys. */
final class SampledBatch {
  /** A batch of plain sets notes no replies. */
  private static final int OK_BYTES = "+OK\r\n".length();

  private final KeySampling sampling;
  private final Client client;
  private int[] replyBytes = {};

  SampledBatch(KeySampling sampling, Client client) {
    this.sampling = sampling;
    this.client = client;
  }

  void replied(int at, int bytes) {
    if (at >= replyBytes.length) {
      replyBytes = Arrays.copyOf(replyBytes, 2 * at + 1);
    }
    replyBytes[at] = bytes;
  }

  /** Offers the commands that were executed, which share {@code nanos}. */
  void offer(BatchRecord batch, int count, long nanos, IntUnaryOperator databases) {
    for (LoadSample sample : sampling.running()) {
      for (int at = 0; at < count; at++) {
        Command command = batch.command(at);
        long times = command == null ? 0 : sample.draw();
        if (command != null && times > 0) {
          List<Bytes> words = batch.request(at).words();
          int database = databases.applyAsInt(at);
          List<Key> keys =
              command.isIn(Category.PUBSUB) // Redis declares shard channels as keys
                  ? List.of()
                  : command.keys().of(words).stream()
                      .map(name -> Database.key(database, name))
                      .toList();
          long bytes = bytesOf(words) + (at < replyBytes.length ? replyBytes[at] : OK_BYTES);
          sample.add(times, client.router().keyspace().name(), keys, nanos / count, bytes);
        }
      }
    }
  }

  private static long bytesOf(List<Bytes> words) {
    return header(words.size())
        + words.stream().mapToLong(it -> header(it.length()) + it.length() + 2L).sum();
  }

  /** The bytes of a line such as {@code $12}. */
  private static int header(int number) {
    return Integer.toString(number).length() + 3;
  }
}
