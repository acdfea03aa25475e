package dev.memdi.api.feature;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeatureTest {
  @ParameterizedTest
  @CsvSource({
    "REDELIVERY, 8",
    "DOCUMENTS, 9",
    "PATH_FILTERS, 10",
    "PATH_PATTERNS, 11",
    "COMMAND_OPTIONS, 11",
    "PENDING_OWNERS, 11",
    "DELIVERY_INDEX, 12",
    "RETURN_DEADLINES, 12",
    "KEY_ORDER, 12",
    "NOTIFICATION_POLLS, 12"
  })
  void featuresKeepTheLevelsThatLogsHave(Feature feature, int level) {
    assertThat(feature.level()).isEqualTo(level);
  }

  @Test
  void thisReleaseHasEachFeature() {
    assertThat(Feature.values()).allMatch(feature -> feature.isIn(ClusterView.Node.LATEST));
  }
}
