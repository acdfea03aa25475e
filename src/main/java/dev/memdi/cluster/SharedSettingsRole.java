package dev.memdi.cluster;

import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.config.ClusterSettings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.cluster.Member;

/**
 * Encodes settings that should be the same on every node as one of its Pekko Cluster roles: {@code
 * memdi-settings/expect=3,replicas=3}. Nodes that differ work together, because an operator changes
 * a setting on one node after the other. But if it stays so, shards may get too few replicas.
 */
public final class SharedSettingsRole {
  private static final String PREFIX = "memdi-settings/";

  /** Later versions may add others, which are ignored. */
  private static final Pattern SETTING =
      Pattern.compile("(?<=[/,])(expect|replicas|leaderless)=([A-Za-z0-9_+-]{0,999})(?=,|$)");

  private SharedSettingsRole() {}

  /** The value for {@code pekko.cluster.roles}. */
  public static String encode(ClusterSettings settings) {
    return "%sexpect=%d,replicas=%d,leaderless=%s"
        .formatted(
            PREFIX,
            settings.expect(),
            settings.replicas(),
            settings.leaderless().stream()
                .map(LeaderlessKeyspace::name)
                .collect(Collectors.joining("+")));
  }

  /** Empty for a node that does not publish them. */
  private static Map<String, String> of(Member member) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String role : member.getRoles()) {
      if (role.startsWith(PREFIX)) {
        Matcher setting = SETTING.matcher(role);
        while (setting.find()) {
          settings.put(setting.group(1), setting.group(2));
        }
      }
    }
    return settings;
  }

  private static String key(String name) {
    return name.equals("leaderless")
        ? "memdi.keyspaces with mode = leaderless"
        : "memdi.cluster." + name;
  }

  private static String shown(String value) {
    return value.isEmpty() ? "empty" : value;
  }

  /** Finds the differences between one node and the others that it has not reported yet. */
  static final class Differences {
    private final Set<String> reported = new HashSet<>();

    /** One text for each other value of a setting, however many nodes have it. */
    List<String> next(Member self, Iterable<Member> members) {
      Map<String, String> texts = new LinkedHashMap<>();
      Map<String, String> own = of(self);
      for (Member other : members) {
        of(other)
            .forEach((name, value) -> {
              String here = own.getOrDefault(name, value);
              if (!here.equals(value)) {
                texts.putIfAbsent(
                    name + "=" + value,
                    "%s is %s here and %s on the node at %s: give all nodes the same value, and restart those that you change"
                        .formatted(key(name), shown(here), shown(value), Members.address(other)));
              }
            });
      }
      reported.retainAll(texts.keySet());
      return texts.keySet().stream().filter(reported::add).map(texts::get).toList();
    }
  }
}
