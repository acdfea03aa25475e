package dev.memdi.multijvm;

import static dev.memdi.multijvm.CrowdGenerator.GET;
import static dev.memdi.multijvm.CrowdGenerator.MGET;
import static dev.memdi.multijvm.CrowdGenerator.SET;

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

/** Crowds that have ended one of three nodes, in leaderless keyspaces. */
@Tag("long")
class LeaderlessCrowdsIT extends ServingCrowds {
  @TestFactory
  Stream<DynamicTest> nodesSurvive() {
    return survive(crowds());
  }

  private static Stream<Crowd> crowds() {
    Template getex = new Template(Data.STRING, "GETEX <data> EX 9999");
    Template scan = new Template(Data.KEYS, "SCAN 0 COUNT 1000");
    return Stream.of(
        Crowd.of(
            Layout.LEADERLESS_ON_DISK,
            80,
            Group.of(11, getex, 1_048_567).in(Form.MULTI, 88).times(16),
            Group.of(10, SET, 4_154_483).in(Form.PIPELINE, 25).times(10)),
        Crowd.of(Layout.LEADERLESS_IN_MEMORY, 90, Group.of(600, scan, 2700).in(Form.MULTI, 33)),
        Crowd.of(
                Layout.LEADERLESS_IN_MEMORY,
                55,
                Group.of(400, MGET, 500).over(Protocol.GRPC).in(Form.PIPELINE, 50))
            .atOneNode(),
        Crowd.of(
            Layout.LEADERLESS_IN_MEMORY,
            100,
            Group.of(1000, GET, 62_000).over(Protocol.HTTP).times(2).thatRead(Reading.NEVER)),
        Crowd.of(
                Layout.LEADERLESS_ON_DISK,
                55,
                Group.of(87, getex, 1_000_000).times(8),
                Group.of(100, SET, 2 * MIB).times(5))
            .with(Crowd.Event.PAUSED_FOLLOWER),
        Crowd.of(
            Layout.LEADERLESS_IN_MEMORY,
            100,
            Group.of(30, new Template(Data.HASH, "HGETALL <data>"), 1_000_000).in(Form.MULTI, 30)));
  }
}
