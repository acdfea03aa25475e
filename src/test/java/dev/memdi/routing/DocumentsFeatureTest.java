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
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.SearchOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No way of writing a document or a filter reaches the log of an older node. */
class DocumentsFeatureTest {
  private static final int NEW = Feature.DOCUMENTS.level();

  private static Step step(String line) {
    return DataCommands.step(words(line), 0, 0, 0);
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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FT.CREATE i LANGUAGE german SCHEMA t TEXT",
        "FT.CREATE i LANGUAGE_FIELD l SCHEMA t TEXT",
        "FT.CREATE i SCORE_FIELD s SCHEMA t TEXT",
        "FT.CREATE i FILTER @n>1 SCHEMA n NUMERIC",
        "FT.CREATE i SCHEMA v VECTOR SVS-VAMANA 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2",
        "FT.CREATE i nohl SCHEMA t TEXT",
        "FT.ALTER i SCHEMA ADD v VECTOR FLAT 6 TYPE int8 DIM 1 DISTANCE_METRIC L2"
      })
  void definitionWithANewOptionWaitsForTheLastNode(String line) {
    assertThat(ofIndexCommand(words(line))).contains(Feature.SEARCH_OPTIONS.refusal());
  }

  @Test
  void restoredDefinitionWaitsOnlyWithANewOption() {
    for (String language : List.of("english", "german")) {
      var definition =
          IndexDefinition.parse(
              words("i LANGUAGE " + language + " SCHEMA language TEXT score_field TAG"));
      List<Bytes> restore =
          List.of(
              Bytes.utf8(IndexCommand.RESTORE.word()), StoredIndex.of(definition, 1, 1).encode());

      assertThat(ofIndexCommand(restore).isPresent()).isEqualTo(language.equals("german"));
    }
  }

  /** A node that has not joined yet plans for the latest level, and its session checks again. */
  @Test
  void searchWithANewOptionReachesNoOlderShard() {
    for (String query : List.of("*", "* INKEYS 1 k", "* SCORER BM25")) {
      var request =
          new IndexRequest(
              Bytes.EMPTY, Duration.ZERO, 1, SearchOptions.parse(words(query), 1).search());

      assertThat(
              FeatureCheck.ofLevel(Feature.SEARCH.level(), IndexCodec.toOperation(request))
                  .isEmpty())
          .isEqualTo(query.equals("*"));
    }
  }

  private static Optional<Refusal> ofIndexCommand(List<Bytes> words) {
    var steps = new Operation.Steps(List.of(), List.of(IndexCommand.step(words)));
    return FeatureCheck.ofLevel(Feature.SEARCH.level(), new Operation.Exec(steps, false));
  }

  private static List<Bytes> words(String line) {
    return Stream.of(line.split(" ")).map(Bytes::utf8).toList();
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
