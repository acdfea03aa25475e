package dev.memdi.api.feature;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import java.lang.reflect.Field;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureTest {
  @Test
  void releasedFeaturesKeepTheirLevels() throws IllegalAccessException {
    Field[] released = ClusterView.Node.class.getFields();
    assertThat(released).hasSizeGreaterThan(17);
    for (Field constant : released) {
      if (!constant.getName().equals("LATEST")) {
        assertThat(Feature.valueOf(constant.getName()).level()).isEqualTo(constant.getInt(null));
      }
    }
  }

  @Test
  void nodePublishesTheHighestLevel() {
    assertThat(Stream.of(Feature.values()).mapToInt(Feature::level).max())
        .hasValue(ClusterView.Node.LATEST);
  }

  @Test
  void commandNeedsAtLeastTheLevelThatItNames() {
    for (int level = 0; level <= ClusterView.Node.LATEST; level++) {
      assertThat(Feature.ofCommand(level).level())
          .isGreaterThanOrEqualTo(Math.max(level, Feature.COMMANDS.level()));
    }
    assertThat(Feature.ofCommand(Feature.DUMPS.level())).isEqualTo(Feature.DUMPS);
  }
}
