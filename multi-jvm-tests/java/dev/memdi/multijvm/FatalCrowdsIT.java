package dev.memdi.multijvm;

import static dev.memdi.multijvm.CrowdGenerator.GET;
import static dev.memdi.multijvm.CrowdGenerator.PAGE;
import static dev.memdi.multijvm.CrowdGenerator.PUBLISH;
import static dev.memdi.multijvm.CrowdGenerator.SET;
import static dev.memdi.multijvm.CrowdGenerator.SUBSCRIBE;

import dev.memdi.multijvm.Crowd.Form;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.multijvm.Crowd.Layout;
import dev.memdi.multijvm.Crowd.Protocol;
import dev.memdi.multijvm.Crowd.Reading;
import dev.memdi.multijvm.CrowdCall.Data;
import dev.memdi.multijvm.CrowdCall.Template;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Crowds that have ended one of three nodes, in keyspaces with leaders. */
@Tag("long")
class FatalCrowdsIT extends ServingCrowds {
  @TestFactory
  Stream<DynamicTest> nodesSurvive() {
    return survive(Stream.concat(smallMessages(), hugeMessages()));
  }

  private static Stream<Crowd> smallMessages() {
    Template copy = new Template(Data.STRING, "COPY <data> <own> REPLACE");
    Template getex = new Template(Data.STRING, "GETEX <data> EX 9999");
    Template union = new Template(Data.SET, "SUNIONSTORE <own> <data>");
    return Stream.of(
        Crowd.of(
            Layout.ONE_SHARD_IN_MEMORY,
            55,
            Group.of(100, copy, 4_190_000).over(Protocol.JAVA),
            Group.of(25, getex, 15 * MIB).over(Protocol.JAVA)),
        Crowd.of(
                Layout.EIGHT_SHARDS_IN_MEMORY,
                9,
                Group.of(60, new Template(Data.NONE, "SADD <own> <value>"), 3_100_000).times(3))
            .with(Crowd.Event.PAUSED_FOLLOWER),
        Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                80,
                Group.of(500, PUBLISH, 100).in(Form.PIPELINE, 100).times(5),
                Group.of(200, SUBSCRIBE, 0))
            .atOneNode(),
        Crowd.of(
            Layout.ONE_SHARD_IN_MEMORY,
            55,
            Group.of(300, union, 16_000).in(Form.SCRIPT, 50).times(30),
            Group.of(100, getex, 1_000_000).times(30)),
        Crowd.of(
            Layout.ONE_SHARD_ON_DISK,
            100,
            Group.of(60, GET, 1_000_000).in(Form.SCRIPT, 17).times(5)),
        Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                60,
                Group.of(300, PAGE, 2_000_000).over(Protocol.HTTP),
                Group.of(30, PAGE, 2_000_000).over(Protocol.GRPC))
            .atOneNode(),
        Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                95,
                Group.of(1500, GET, 16_000)
                    .over(Protocol.HTTP)
                    .in(Form.PIPELINE, 40)
                    .times(20)
                    .thatRead(Reading.NEVER))
            .atOneNode());
  }

  private static Stream<Crowd> hugeMessages() {
    Template getset = new Template(Data.STRING, "GETSET <data> <value>");
    return Stream.of(
        Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                80,
                Group.of(135, SET, 1_019_182).over(Protocol.JAVA).times(12),
                Group.of(30, getset, 4_193_000).over(Protocol.GRPC).in(Form.SCRIPT, 10).times(3))
            .with(Crowd.Event.SNAPSHOT),
        Crowd.of(
            Layout.EIGHT_SHARDS_ON_DISK,
            62,
            Group.of(1000, new Template(Data.NONE, "SET <own> <value>"), 1_048_571)
                .times(23)
                .thatRead(Reading.NEVER)),
        Crowd.of(
                Layout.ONE_SHARD_IN_MEMORY,
                100,
                Group.of(22, new Template(Data.LIST, "SORT <data> ALPHA"), 12_000_000)
                    .in(Form.PIPELINE, 4)
                    .thatRead(Reading.SLOWLY),
                Group.of(10, GET, 16_777_000).in(Form.SCRIPT, 6).times(2))
            .with(Crowd.Event.PAUSED_FOLLOWER),
        Crowd.of(
            Layout.ONE_SHARD_IN_MEMORY,
            95,
            Group.of(64, new Template(Data.SORTED_SET, "ZRANGE <data> 0 -1 WITHSCORES"), 1_000_000)
                .in(Form.MULTI, 16)),
        Crowd.of(
            Layout.ONE_SHARD_IN_MEMORY,
            85,
            Group.of(60, new Template(Data.NONE, "RPUSH <key> <value>"), 1_000_000)
                .in(Form.SCRIPT, 16)
                .times(5),
            Group.of(200, GET, 1_000_000).times(20)));
  }
}
