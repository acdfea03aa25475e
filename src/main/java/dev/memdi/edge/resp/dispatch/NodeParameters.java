package dev.memdi.edge.resp.dispatch;

import dev.memdi.config.SettingRow;
import dev.memdi.config.SettingTable;
import dev.memdi.config.Settings;
import dev.memdi.edge.resp.pubsub.EventClasses;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parameters in force on one Redis server: its own values, or else the settings. */
public final class NodeParameters {
  private static final Logger LOG = LoggerFactory.getLogger(NodeParameters.class);

  private final Map<String, String> own = new ConcurrentHashMap<>();

  public String value(SettingRow row, Settings settings) {
    return own.getOrDefault(row.name(), row.value(settings));
  }

  /**
   * Keeps the parsed {@code values} until the node restarts. Then gives the parts of the server all
   * their values, also those of the catalog.
   */
  public synchronized void apply(
      RespBackend backend, Map<SettingRow, String> values, Runnable whenWatching) {
    values.forEach((row, value) -> {
      if (own.put(row.name(), value) == null && row.scope() == SettingRow.Scope.NO_EFFECT) {
        LOG.info("CONFIG SET {} is accepted, but has no effect in memdi", row.name());
      }
    });
    UnaryOperator<String> of =
        name -> value(SettingTable.named(name).orElseThrow(), backend.settings());
    backend.clients().setLimit(Long.parseLong(of.apply("maxclients")));
    backend.tracking().setMaxKeys(Long.parseLong(of.apply("tracking-table-max-keys")));
    backend.minReplicas().require(Long.parseLong(of.apply("min-replicas-to-write")));
    backend.slow().slowMicros = Long.parseLong(of.apply("slowlog-log-slower-than"));
    backend.slow().length = Long.parseLong(of.apply("slowlog-max-len"));
    backend.slow().spikeMillis = Long.parseLong(of.apply("latency-monitor-threshold"));
    EventClasses classes = EventClasses.parse(of.apply("notify-keyspace-events")).orElseThrow();
    backend.events().configure(classes, whenWatching);
  }
}
