package dev.memdi.admin.json;

import dev.memdi.admin.json.KeyspacesJson.Limits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The response of {@code GET /cluster/setup}: what operators have changed while the cluster ran.
 * Backups and archives store its text, so its fields are a stored format.
 *
 * @param cluster its ID; empty if that is unknown
 * @param closed whether a client must authenticate to read keys
 * @param quotas by keyspace. It has each keyspace, also those without limits
 * @param users their rules with the hashes; empty unless the caller may manage users. It lacks
 *     those of a user file, and {@code default} until that is changed
 */
public record SetupJson(
    String cluster,
    boolean closed,
    SortedMap<String, String> settings,
    SortedMap<String, Limits> quotas,
    Optional<SortedMap<String, List<String>>> users) {
  /** The setup of a backup or a node that has none. */
  public static SetupJson unknown(boolean closed) {
    return new SetupJson("", closed, new TreeMap<>(), new TreeMap<>(), Optional.empty());
  }

  /** Reads a {@link #text}, or none. */
  public static SetupJson parse(String text) throws IOException {
    return text.isEmpty() ? unknown(false) : RecordJson.read(text, SetupJson.class);
  }

  public String text() throws IOException {
    return RecordJson.text(this);
  }

  public boolean known() {
    return !quotas.isEmpty();
  }

  /** Whether a new cluster has all of it. */
  public boolean isInitial() {
    return !closed
        && settings.isEmpty()
        && quotas.values().stream().allMatch(Limits.NONE::equals)
        && users.map(Map::isEmpty).orElse(true);
  }
}
