package dev.memdi.api;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A setting that was changed for the whole cluster.
 *
 * @param key its full name, as in {@code memdi.requests.timeout}
 * @param differing the nodes that have another value in force, by their names
 */
@Internal
public record ClusterSetting(String key, String value, SortedMap<String, String> differing) {
  public ClusterSetting {
    differing = Collections.unmodifiableSortedMap(new TreeMap<>(differing));
  }
}
