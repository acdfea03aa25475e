package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No way of writing a document or a filter reaches the log of an older node. */
class DocumentsFeatureTest {
  private static final int NEW = Feature.DOCUMENTS.level();

  private static Step step(String line) {
    return DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 0, 0, 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"JSON.SET k $ 1", "BF.ADD k a", "RESTORE k 0 \7payload"})
  void commandWaitsForTheLastNodeAlsoInTransactionsAndScripts(String line) {
    var steps = new Operation.Steps(List.of(), List.of(step(line)));
    Refusal refusal = Feature.DOCUMENTS.refusal();

    assertThat(FeatureCheck.ofLevel(NEW - 1, steps)).contains(refusal);
    assertThat(FeatureCheck.ofLevel(NEW - 1, new Operation.Exec(steps, false))).contains(refusal);
    assertThat(FeatureCheck.inScript(NEW - 1, step(line))).contains(refusal);
    assertThat(FeatureCheck.inScript(NEW, step(line))).isEmpty();
  }

  @Test
  void olderTypesDoNotWait() {
    assertThat(
            FeatureCheck.needed(
                new Operation.Steps(List.of(), List.of(step("RESTORE k 0 \1payload")))))
        .isEqualTo(Feature.DUMPS);
    assertThat(FeatureCheck.inScript(ClusterLimits.UNKNOWN, step("RPUSH k a"))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"JSON", "BLOOM"})
  void restoreOfABackupWaitsForTheLastNode(CollectionType type) {
    Step step = new Step.Alter(Key.utf8("k"), type, new ElementEdit.Restore(0, true, List.of()));

    assertThat(FeatureCheck.ofLevel(NEW - 1, new Operation.Steps(List.of(), List.of(step))))
        .contains(Feature.DOCUMENTS.refusal());
  }
}
