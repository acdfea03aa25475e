package dev.memdi.admin.json;

import dev.memdi.api.ClusterSetting;
import java.util.List;
import java.util.stream.Stream;

/** The response of {@code GET /cluster/settings}. */
public record SettingsJson(List<Setting> settings) {
  public static SettingsJson of(List<ClusterSetting> settings) {
    return new SettingsJson(settings.stream().map(Setting::of).toList());
  }

  public record Setting(String key, String value, List<NodeValue> differing) {
    static Setting of(ClusterSetting setting) {
      Stream<NodeValue> differing =
          setting.differing().entrySet().stream()
              .map(node -> new NodeValue(node.getKey(), node.getValue()));
      return new Setting(setting.key(), setting.value(), differing.toList());
    }
  }

  public record NodeValue(String node, String value) {}
}
