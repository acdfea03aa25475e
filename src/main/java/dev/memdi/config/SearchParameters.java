package dev.memdi.config;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The rows of the {@link SettingTable} for Redis' search. Only the dialect has an effect. */
public final class SearchParameters {
  private static final UnaryOperator<String> ANY = RedisValues.integer(-1, Long.MAX_VALUE);

  public static final SettingRow DIALECT =
      row(SettingRow.Scope.PARAMETER, "default-dialect", RedisValues.integer(1, 4), 1);

  /** By the names that {@code FT.CONFIG} has for them. */
  public static final SortedMap<String, SettingRow> BY_EARLIER_NAME = rows();

  private SearchParameters() {}

  private static SortedMap<String, SettingRow> rows() {
    SortedMap<String, SettingRow> rows = new TreeMap<>();
    rows.put("DEFAULT_DIALECT", DIALECT);
    rows.put(
        "ON_TIMEOUT",
        row(SettingRow.Scope.NO_EFFECT, "on-timeout", UnaryOperator.identity(), "fail"));
    rows.put("TIMEOUT", tuning("timeout", 500));
    rows.put("MAXSEARCHRESULTS", tuning("max-search-results", 1_000_000));
    rows.put("MAXAGGREGATERESULTS", tuning("max-aggregate-results", 1L << 31));
    rows.put("MAXEXPANSIONS", tuning("max-expansions", 200));
    rows.put("MAXPREFIXEXPANSIONS", tuning("max-prefix-expansions", 200));
    rows.put("MINPREFIX", tuning("min-prefix", 2));
    rows.put("MAXDOCTABLESIZE", tuning("max-doctablesize", 1_000_000));
    rows.put("CURSOR_MAX_IDLE", tuning("cursor-max-idle", 300_000));
    rows.put("INDEX_CURSOR_LIMIT", tuning("index-cursor-limit", 128));
    rows.put("GCSCANSIZE", tuning("gc-scan-size", 100));
    rows.put("FORK_GC_CLEAN_THRESHOLD", tuning("fork-gc-clean-threshold", 100));
    rows.put("FORK_GC_RETRY_INTERVAL", tuning("fork-gc-retry-interval", 5));
    rows.put("FORK_GC_RUN_INTERVAL", tuning("fork-gc-run-interval", 30));
    rows.put("UNION_ITERATOR_HEAP", tuning("union-iterator-heap", 20));
    rows.put("VSS_MAX_RESIZE", tuning("vss-max-resize", 0));
    rows.put("WORKERS", tuning("workers", 0));
    rows.put("MIN_OPERATION_WORKERS", tuning("min-operation-workers", 4));
    return Collections.unmodifiableSortedMap(rows);
  }

  private static SettingRow tuning(String name, long initial) {
    return row(SettingRow.Scope.NO_EFFECT, name, ANY, initial);
  }

  private static SettingRow row(
      SettingRow.Scope scope, String name, UnaryOperator<String> parser, Object initial) {
    return SettingRow.ofCatalog(scope, "search-" + name, parser, initial);
  }
}
