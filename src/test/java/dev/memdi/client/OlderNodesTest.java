package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client skips servers that lack its protocol, such as the nodes of the first releases. */
@Timeout(30)
class OlderNodesTest {
  @Test
  void errorSaysWhatToDo() throws IOException {
    try (FixedAnswerNode old = node("old", "")) {
      assertThatThrownBy(() -> MemdiClient.connect("memdi://127.0.0.1:" + old.port()))
          .isInstanceOf(RefusedException.class)
          .hasMessageContainingAll(":" + old.port(), "0.6.0 or later", "upgrade the cluster");
    }
  }

  /** A node in an application's fat jar reports the application's version. */
  @ParameterizedTest
  @ValueSource(strings = {"0.6.0", "0.5.0", "development"})
  void newerNodeServesBesideAnOlderOne(String version) throws IOException {
    try (FixedAnswerNode old = node("old", "");
        FixedAnswerNode newer = node("newer", version);
        MemdiClient client =
            MemdiClient.connect(
                "memdi://127.0.0.1:%d,127.0.0.1:%d".formatted(old.port(), newer.port()))) {
      assertThatThrownBy(() -> client.keyValues().texts().get("k"))
          .hasMessageContaining("newer has answered");
    }
  }

  private static FixedAnswerNode node(String name, String version) throws IOException {
    Outcome answer = new Outcome.Refused(new Refusal.Invalid(name + " has answered"));
    return new FixedAnswerNode(name, answer).ofRelease(version);
  }
}
