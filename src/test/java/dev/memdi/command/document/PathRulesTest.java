package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Result;
import dev.memdi.command.OwnRefusals;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.KeyUses;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a path affects permissions and transactions. */
class PathRulesTest {
  private final PlainShard shard = new PlainShard();

  @Test
  void unsupportedPathsAreOwnRefusals() {
    assertThat(List.of("$[?@=~'a']", "$" + "[?@".repeat(5), "$[?" + "(".repeat(33)))
        .allMatch(this::isOwnRefusal);
    assertThat(isOwnRefusal("$[")).isFalse();
  }

  @Test
  void operandAtTheRootBelongsToEachDocument() {
    shard.run("JSON.MSET a $ [1,2,3] b $ [2,1,3]");
    assertThat(shard.run("JSON.MGET a b $[?@>$[0]]")).isEqualTo("[[2,3], [3]]");
  }

  @Test
  void writeReadsItsKeyOnlyWithAFilter() {
    for (String line : List.of("SET k # 0 NX", "DEL k #", "ARRTRIM k # 0 1", "MSET a $ 1 k # 1")) {
      assertThat(List.of("$[?(@.pin>5)]", "a[0,\t?@]", "$['\\\\',?@]", "$['\"]\\'',?@]", "a\\[?@]"))
          .allMatch(path -> reads(line.replace("#", path)));
      assertThat(List.of("$", "$..a[*]", "$[0].ok?", "$['[?']", "$[\"\\\"[?\"]"))
          .noneMatch(path -> reads(line.replace("#", path)));
    }
  }

  private static boolean reads(String line) {
    return KeyUses.anyMatch(
        PlainShard.operation("JSON." + line), (_, use) -> use == KeyUses.Use.READ);
  }

  private boolean isOwnRefusal(String path) {
    Result result = shard.result(PlainShard.operation("JSON.GET k " + path));
    return OwnRefusals.contains(((Result.Failed) result).refusal());
  }
}
