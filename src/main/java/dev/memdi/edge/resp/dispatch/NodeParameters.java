package dev.memdi.edge.resp.dispatch;

import dev.memdi.config.LiveSettings;
import dev.memdi.config.SettingRow;
import dev.memdi.config.SettingTable;
import dev.memdi.edge.resp.pubsub.EventClasses;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the parameters of {@code CONFIG SET} to the parts of one Redis server. */
public final class NodeParameters {
  private static final Logger LOG = LoggerFactory.getLogger(NodeParameters.class);

  private final Set<SettingRow> logged = ConcurrentHashMap.newKeySet();

  public static String value(SettingRow row, LiveSettings live) {
    Optional<String> ofCluster = row.isParameter() ? live.ofCluster(row.key()) : Optional.empty();
    return ofCluster.map(row.parser()).orElseGet(() -> row.value(live.get()));
  }

  /** Logs once that a client has set a parameter that nothing uses. */
  public void logIfWithoutEffect(SettingRow row) {
    if (row.scope() == SettingRow.Scope.NO_EFFECT && logged.add(row)) {
      LOG.info("CONFIG SET {} is accepted, but has no effect in memdi", row.name());
    }
  }

  /** Puts all values in force. */
  public synchronized void apply(RespBackend backend, Runnable whenWatching) {
    LiveSettings live = backend.live();
    UnaryOperator<String> of = name -> value(SettingTable.named(name).orElseThrow(), live);
    backend.clients().setLimit(Long.parseLong(of.apply("maxclients")));
    backend.tracking().setMaxKeys(Long.parseLong(of.apply("tracking-table-max-keys")));
    backend.shared().minReplicas().require(Long.parseLong(of.apply("min-replicas-to-write")));
    backend.slow().slowMicros = Long.parseLong(of.apply("slowlog-log-slower-than"));
    backend.slow().length = Long.parseLong(of.apply("slowlog-max-len"));
    backend.slow().spikeMillis = Long.parseLong(of.apply("latency-monitor-threshold"));
    EventClasses classes = EventClasses.parse(of.apply("notify-keyspace-events")).orElseThrow();
    backend.shared().events().configure(classes, whenWatching);
  }
}
