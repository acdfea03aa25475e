package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.command.Popped;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeatureCheckTest {
  private static final Key KEY = Key.utf8("k");

  private static Operation.Steps steps(Step... steps) {
    return new Operation.Steps(List.of(), List.of(steps));
  }

  private static Step.Call call(String line, int level) {
    return DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 0, 0, 1, level);
  }

  @ParameterizedTest
  @CsvSource({
    "HASH, false",
    "SET, false",
    "LIST, true",
    "SORTED_SET, true",
    "STREAM, true",
    "JSON, true",
    "BLOOM, true"
  })
  void onlyHashesAndSetsWorkWithoutLeaders(CollectionType type, boolean needsLeader) {
    var read = new Operation.Elements(KEY, type, new ElementQuery.Size());
    Step put = new Step.Alter(KEY, type, new ElementEdit.Put(List.of(), true));

    assertThat(
            List.of(
                read,
                new Operation.ReadEach(List.of(new Operation.Get(KEY), read)),
                steps(new Step.Inspect(read)),
                steps(new Step.Look(KEY), put)))
        .allMatch(operation -> FeatureCheck.needsLeader(operation) == needsLeader);
  }

  @Test
  void noTouchNeedsItsFeatureLevel() {
    Step script = new Step.Script(List.of(Bytes.utf8("EVAL")), List.of(), 0, 0, 0).withoutTouch();
    var get = new Operation.Call(call("GET k", 11).call().withoutTouch());

    assertThat(List.of(get, steps(script)))
        .allMatch(operation -> FeatureCheck.ofLevel(11, operation).isPresent())
        .allMatch(operation -> FeatureCheck.ofLevel(12, operation).isEmpty());
  }

  @Test
  void commandsScriptsAndRestoredPartsNeedLeaders() {
    Step.Call get = call("GET k", 11);
    Step restore =
        new Step.Alter(KEY, CollectionType.HASH, new ElementEdit.Restore(0, true, List.of()));

    assertThat(
            List.of(
                new Operation.Call(get.call()),
                steps(get),
                steps(restore),
                steps(new Step.Script(List.of(Bytes.utf8("eval")), List.of(), 0, 0, 0)),
                new Operation.Exec(steps(new Step.Look(KEY)), false)))
        .allMatch(FeatureCheck::needsLeader);
  }

  @Test
  void scriptMayNotRunACommandAboveTheLevelOfTheCluster() {
    assertThat(FeatureCheck.ofLevel(11, call("RPUSH k a", 12)))
        .contains(FeatureCheck.NEEDS_UPGRADE);
    assertThat(FeatureCheck.ofLevel(12, call("RPUSH k a", 12))).isEmpty();
  }

  @Test
  void callOfANodeThatHasNotJoinedIsNeitherATicketNorAReturn() {
    int level = new ClusterLimits(() -> false, _ -> Room.FREE).usableLevel();

    assertThat(Popped.hasTicket(call("lpop k", level))).isFalse();
    assertThat(Popped.isReturn(call("lpush k a", level).call())).isFalse();
  }
}
