package dev.memdi.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** The settings that the manual gives for unit tests. */
class UnitTestRecipeTest {
  @Test
  void noAdapterReachesAClusterWhateverUrlsTheApplicationHas() throws IOException {
    Matcher recipe =
        Pattern.compile("ActorTestKit.create\\(\\s*ConfigFactory.parseString\\(\"(.*)\"\\)")
            .matcher(Files.readString(Path.of("docs", "testing.md")));
    assertThat(recipe.find()).isTrue();
    String url = "url = \"memdi://127.0.0.1:%d\"\n".formatted(Ports.free());
    ActorSystem<Void> system =
        Applications.start("memdi-adapters." + url + "memdi-projection." + url + recipe.group(1));

    try {
      for (String adapter : List.of("memdi-projection", "memdi-cluster-query", "memdi-lease")) {
        assertThatThrownBy(() -> KeyspaceConnection.of(system, adapter))
            .isInstanceOf(ConfigurationException.class)
            .hasMessageContaining("In a unit test");
      }
    } finally {
      Applications.stop(system);
    }
  }
}
