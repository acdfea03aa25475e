package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ReplyValue;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/** A script logs its effects in place of its commands, so they must follow the change too. */
class DocumentEffectsTest {
  @Test
  void coordinatorLogsOnlyTheTouchedNodes() {
    Random random = new Random(1); // effects are compressed, so the text must not repeat
    StringJoiner text = new StringJoiner(",", "{", "}");
    for (int i = 0; i < 10_000; i++) {
      text.add("\"m" + i + "\":" + random.nextLong());
    }
    StringShards shards = new StringShards(random);
    shards.run("json.set", "k", "$", text);

    shards.coordinate(
        StringShards.pipeline(List.of(StringShards.step("json.set", "k", "$.m7000", 1))));

    assertThat(shards.effectBytes).isLessThan(6000);
    assertThat(shards.run("json.get", "k"))
        .isEqualTo(ReplyValue.text(text.toString().replaceFirst("(?<=m7000\":)[^,]+", "1")));
  }
}
