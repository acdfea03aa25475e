package dev.memdi.metrics;

import dev.memdi.api.Bytes;
import dev.memdi.store.search.IndexStatus;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** The metrics of search indexes. Each scrape lists them anew, so a dropped index leaves none. */
public final class IndexMeters {
  private final Map<Labels, IndexStatus> indexes = new TreeMap<>();

  private IndexMeters(StatusBoard board) {
    board.forEachReplica((keyspace, replica) -> {
      Labels shard =
          Labels.of("keyspace", keyspace.name(), "shard", Integer.toString(replica.shard()));
      replica
          .indexes()
          .forEach(index -> indexes.put(shard.add("index", label(index.name())), index));
    });
  }

  public static void register(StatusBoard board, PrometheusMeterRegistry meters) {
    MultiCollector collector = () -> new IndexMeters(board).snapshots();
    meters.getPrometheusRegistry().register(collector);
  }

  private MetricSnapshots snapshots() {
    return MetricSnapshots.of(
        gauge("bytes", "Size of the replica's part of a search index", IndexStatus::bytes),
        gauge("documents", "Documents in the index", IndexStatus::documents),
        gauge(
            "failed_documents",
            "Documents that are left out for an invalid value",
            IndexStatus::failedDocuments),
        gauge("progress", "Progress of the build, from 0 to 1", IndexStatus::progress),
        gauge(
            "failed",
            "1 while the whole index has failed",
            index -> index.state() == IndexStatus.State.FAILED ? 1 : 0));
  }

  private GaugeSnapshot gauge(String name, String help, ToDoubleFunction<IndexStatus> value) {
    var gauge = GaugeSnapshot.builder().name("memdi_index_" + name).help(help);
    indexes.forEach((labels, index) ->
        gauge.dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels)
                .value(value.applyAsDouble(index))
                .build()));
    return gauge.build();
  }

  private static String label(Bytes name) {
    String text = name.utf8();
    return Bytes.utf8(text).equals(name) ? text : "0x" + HexFormat.of().formatHex(name.array());
  }
}
