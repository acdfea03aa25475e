package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.core.log.Peer;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Downloads a snapshot from two nodes whose replicators are probes. */
@Timeout(120)
class SnapshotDownloadTest {
  private static final OneNode HERE = new OneNode(new NodeId("a", 1));
  private static final OneNode THERE = new OneNode(new NodeId("b", 2));

  private final TestProbe<ShardCopy.Opening> openings = HERE.kit.createTestProbe();
  private final TestProbe<ShardCopy.Next> pages = HERE.kit.createTestProbe();
  private final TestProbe<SnapshotExporter.Command> reader = THERE.kit.createTestProbe();

  @AfterAll
  static void shutDown() {
    HERE.kit.shutdownTestKit();
    THERE.kit.shutdownTestKit();
  }

  private String pull = "none yet";

  private void pull(Peer... candidates) {
    ActorRef<SnapshotDownload.Command> started =
        HERE.kit.spawn(
            SnapshotDownload.create(
                0,
                new ReplicaRefs(HERE.kit.system(), 0),
                List.of(candidates),
                openings.getRef()::tell));
    pull = started.path().name();
  }

  /** What the node is asked next by this test's pull; those of others may go on for a while. */
  private Replicator.OpenSnapshot asked(OneNode node) {
    Replicator.OpenSnapshot asked = node.asked.expectMessageClass(Replicator.OpenSnapshot.class);
    while (!asked.replyTo().path().parent().name().equals(pull)) {
      asked = node.asked.expectMessageClass(Replicator.OpenSnapshot.class);
    }
    return asked;
  }

  /** The first request for a page; an unanswered one is repeated. */
  private SnapshotExporter.Pull pulled(long from) {
    SnapshotExporter.Pull pulled = reader.expectMessageClass(SnapshotExporter.Pull.class);
    while (pulled.from() < from) {
      pulled = reader.expectMessageClass(SnapshotExporter.Pull.class);
    }
    assertThat(pulled.from()).isEqualTo(from);
    return pulled;
  }

  private static RejectedBurst no(Replicator.OpenSnapshot asked, RejectedBurst.Reason reason) {
    return new RejectedBurst(0, asked.number(), reason);
  }

  private ShardCopy opened() {
    pull(THERE.peer);
    asked(THERE).replyTo().tell(new SnapshotExporter.Opened(41, reader.getRef()));
    return openings.expectMessageClass(ShardCopy.Opening.Opened.class).copy();
  }

  private static List<Result.Entry> keys(String... keys) {
    return List.of(keys).stream()
        .map(key -> new Result.Entry(Key.utf8(key), Bytes.EMPTY, new Revision(1), Optional.empty()))
        .toList();
  }

  @Test
  void aFollowerRedirectsToTheLeader() {
    pull(HERE.peer);
    Replicator.OpenSnapshot here = asked(HERE);
    here.rejectTo().tell(no(here, new RejectedBurst.Reason.NotLeader(Optional.of(THERE.peer))));
    asked(THERE).replyTo().tell(new SnapshotExporter.Opened(41, reader.getRef()));
    assertThat(openings.expectMessageClass(ShardCopy.Opening.Opened.class).copy().revision())
        .isEqualTo(41);
  }

  @Test
  @Tag("long")
  void theNextNodeIsAskedIfOneIsSilent() {
    pull(HERE.peer, THERE.peer);
    asked(HERE);
    asked(THERE);
    asked(HERE);
  }

  @Test
  void aLeaderWithTooManySnapshotsRefuses() {
    pull(THERE.peer);
    Replicator.OpenSnapshot there = asked(THERE);
    there.rejectTo().tell(no(there, new RejectedBurst.Reason.Busy()));
    assertThat(openings.expectMessageClass(ShardCopy.Opening.Refused.class).refusal())
        .isInstanceOf(Refusal.Busy.class);
  }

  @Test
  void slowLeaderWhoseListIsFullOfRetriesIsAwaited() {
    pull(THERE.peer);
    Replicator.OpenSnapshot first = asked(THERE);
    Replicator.OpenSnapshot again = asked(THERE);
    again.rejectTo().tell(no(again, new RejectedBurst.Reason.Busy()));
    first.replyTo().tell(new SnapshotExporter.Opened(41, reader.getRef()));
    openings.expectMessageClass(ShardCopy.Opening.Opened.class).copy().close();
  }

  @Test
  void pagesComeOneByOneAndTheReaderIsClosedAtTheEnd() {
    ShardCopy copy = opened();
    copy.next(pages.getRef()::tell);
    pulled(0).replyTo().tell(new SnapshotExporter.Page(0, 2, false, false, keys("a", "b")));
    pages.expectMessage(new ShardCopy.Next.Page(keys("a", "b"), false));

    copy.next(pages.getRef()::tell);
    pulled(2).replyTo().tell(new SnapshotExporter.Page(2, 3, true, false, keys("c")));
    pages.expectMessage(new ShardCopy.Next.Page(keys("c"), true));

    copy.close();
    SnapshotExporter.Command last = reader.receiveMessage();
    while (last instanceof SnapshotExporter.Pull) {
      last = reader.receiveMessage();
    }
    assertThat(last).isEqualTo(new SnapshotExporter.Close());
  }

  @Test
  void aPieceThatIsLostIsAskedForAgainAndCountsOnce() {
    ShardCopy copy = opened();
    copy.next(pages.getRef()::tell);
    pulled(0); // lost
    SnapshotExporter.Pull again = pulled(0);
    again.replyTo().tell(new SnapshotExporter.Page(0, 1, false, false, keys("a")));
    again.replyTo().tell(new SnapshotExporter.Page(0, 1, false, false, keys("a")));
    pages.expectMessage(new ShardCopy.Next.Page(keys("a"), false));
    copy.next(pages.getRef()::tell);
    pulled(1).replyTo().tell(new SnapshotExporter.Page(1, 2, true, false, keys("b")));
    pages.expectMessage(new ShardCopy.Next.Page(keys("b"), true));
  }

  @Test
  void aSnapshotThatWasOpenedTwiceIsClosedOnce() {
    pull(HERE.peer, THERE.peer);
    Replicator.OpenSnapshot late = asked(HERE);
    asked(THERE).replyTo().tell(new SnapshotExporter.Opened(41, reader.getRef()));
    openings.expectMessageClass(ShardCopy.Opening.Opened.class);
    TestProbe<SnapshotExporter.Command> second = HERE.kit.createTestProbe();
    late.replyTo().tell(new SnapshotExporter.Opened(40, second.getRef()));
    second.expectMessage(new SnapshotExporter.Close());
  }

  @Test
  void aSnapshotThatIsClosedWhileAPageIsWantedIsLost() {
    ShardCopy copy = opened();
    copy.next(pages.getRef()::tell);
    copy.close();
    assertThat(pages.receiveMessage()).isInstanceOf(ShardCopy.Next.Lost.class);
  }

  /** A backup that pauses for long finds its download stopped. It must not wait for ever. */
  @Test
  void pageThatIsWantedAfterTheDownloadHasStoppedIsLost() {
    ShardCopy copy = opened();
    copy.close();
    reader.expectMessage(new SnapshotExporter.Close());
    copy.next(pages.getRef()::tell);
    assertThat(pages.receiveMessage()).isInstanceOf(ShardCopy.Next.Lost.class);
  }
}
