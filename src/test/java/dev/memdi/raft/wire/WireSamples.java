package dev.memdi.raft.wire;

import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.cluster.transport.LargeMessageReceiver;
import dev.memdi.raft.ElectionCoordinator;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.storage.LogEvent;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * One message of every kind, by a name that the golden bytes go by. Never changed, only added to.
 */
final class WireSamples {
  private static final NodeId A = new NodeId("a", 1);
  private static final NodeId B = new NodeId("b", -2);
  private static final Peer PEER_A = new Peer(A, "10.0.0.1:25521");
  private static final Peer PEER_B = new Peer(B, "10.0.0.2:25521");
  private static final long LINEAGE = 0x0123456789ABCDEFL;
  private static final Configuration MEMBERS =
      new Configuration(
          List.of(Member.voter(PEER_A), Member.learner(PEER_B)),
          new TreeSet<>(List.of(new NodeId("c", 3))));
  private static final ShardBootstrap.InitialVoters INITIAL_VOTERS =
      new ShardBootstrap.InitialVoters(List.of(PEER_A, PEER_B));
  private static final ShardBootstrap.Ballot BALLOT = new ShardBootstrap.Ballot(7, A);

  private final Map<String, Object> samples = new LinkedHashMap<>();
  private final ActorRef<Answers> answersTo;
  private final ActorRef<RejectedBurst> rejectionsTo;
  private final ActorRef<Changes> changesTo;
  private final ActorRef<LogPage> entriesTo;
  private final ActorRef<SnapshotExporter.Reply> copiesTo;
  private final ActorRef<SnapshotExporter.Command> copiesFrom;

  private WireSamples(WireSystem system) {
    answersTo = system.distant("session-0/answers");
    entriesTo = system.distant("session-0/entries");
    rejectionsTo = system.distant("session-0/rejections");
    changesTo = system.distant("session-0/changes");
    copiesTo = system.distant("session-0/copies");
    copiesFrom = system.distant("shard-0/replicator/copies");
  }

  static Map<String, Object> all(WireSystem system) {
    WireSamples made = new WireSamples(system);
    made.replication();
    made.leadership();
    made.bootstrap();
    made.requests();
    made.answers();
    made.log();
    return made.samples;
  }

  private static List<Entry> entries() {
    return List.of(
        new Entry(5, 101, 1_700_000_000_000L, Payload.NO_OP),
        new Entry(5, 102, 1_700_000_000_001L, new Payload.Commands(List.of(burst(), burst()))),
        new Entry(5, 106, -1, new Payload.Reconfigure(MEMBERS)));
  }

  private void replication() {
    fromPeer(
        "append",
        new Message.Append(5, 100, 4, entries(), 99, -123_456_789L, 1_700_000_000_002L, 0));
    Entry skip = new Entry(5, 101, 1_700_000_000_000L, new Payload.Skip(1_700_000_000_000_000L));
    fromPeer("append-skip", new Message.Append(5, 100, 4, List.of(skip), 99, 1, 2, 0));
    fromPeer("append-with-offer", new Message.Append(5, 100, 4, entries(), 99, 1, 2, 106));
    fromPeer("offer", new Message.Offer(5, 106));
    fromPeer("beat", new Message.Append(5, 106, 5, List.of(), 106, 1, 2, 0));
    fromPeer("appended", new Message.Appended(5, 106, 123_456_789L));
    fromPeer("rejected", new Message.Rejected(5, 100, 90, 3, 123_456_789L));
    fromPeer(
        "image-chunk",
        new Message.SnapshotChunk(
            5, new Log.Base(80, 3, 1000, MEMBERS), 1, 3, Bytes.utf8("chunk"), 42, 43));
    fromPeer("image-progress", new Message.SnapshotProgress(5, 80, 2, 42));
    fromPeer("campaign-now", new Message.CampaignNow(5, B));
    fromPeer("save-claim", new Message.SaveClaim(5, Message.SaveClaim.State.SAVING, 101));
    fromPeer("ask-goal", new Message.AskCatchUpIndex(5, 0x0123456789abcdefL));
    fromPeer("tell-goal", new Message.CatchUpIndex(5, 0x0123456789abcdefL, 101));
  }

  private void fromPeer(String name, Message message) {
    samples.put(name, new Replicator.FromPeer(PEER_A, B, LINEAGE, message));
  }

  private void leadership() {
    samples.put("hand-over", new Replicator.TransferLeadership(Optional.of(B)));
    samples.put("skip-to", new Replicator.SkipTo(1_700_000_000_000_000L));
    samples.put("hand-over-to-anyone", new Replicator.TransferLeadership(Optional.empty()));
    samples.put(
        "ask",
        new ElectionCoordinator.Ask(
            PEER_A, B, LINEAGE, new VoteRequest(A, 6, 5, 106, false), true));
    samples.put(
        "answer",
        new ElectionCoordinator.Answer(
            PEER_B, A, LINEAGE, 6, true, false, true, 8, OptionalLong.empty()));
    samples.put(
        "answer-with-time",
        new ElectionCoordinator.Answer(
            PEER_B, A, LINEAGE, 6, true, true, true, 8, OptionalLong.of(-3)));
    samples.put(
        "forgetful-answer",
        new ElectionCoordinator.Answer(
            PEER_B, A, LINEAGE, 6, true, true, false, 8, OptionalLong.empty()));
    samples.put(
        "not-leader",
        new RejectedBurst(3, 9, new RejectedBurst.Reason.NotLeader(Optional.of(PEER_B))));
    samples.put(
        "no-leader", new RejectedBurst(3, 9, new RejectedBurst.Reason.NotLeader(Optional.empty())));
    samples.put("busy", new RejectedBurst(3, 10, new RejectedBurst.Reason.Busy()));
    samples.put("over-rate", new RejectedBurst(3, 10, new RejectedBurst.Reason.OverRate()));
    samples.put("log-full", new RejectedBurst(3, 10, new RejectedBurst.Reason.LogFull()));
  }

  private void bootstrap() {
    aboutBootstrap("canvass", new ShardBootstrap.Message.Prepare(BALLOT, INITIAL_VOTERS, PEER_A));
    aboutBootstrap(
        "promise", new ShardBootstrap.Message.Promise(BALLOT, B, List.of(INITIAL_VOTERS)));
    aboutBootstrap(
        "outbid", new ShardBootstrap.Message.Outbid(BALLOT, new ShardBootstrap.Ballot(8, B)));
    aboutBootstrap("born", new ShardBootstrap.Message.Exists(BALLOT, INITIAL_VOTERS));
    aboutBootstrap("declare", new ShardBootstrap.Message.Declare(BALLOT, INITIAL_VOTERS));
    aboutBootstrap("blank", new ShardBootstrap.Message.Blank(PEER_A));
    samples.put("invite", new ShardReplica.Invite(INITIAL_VOTERS, PEER_A, B));
    samples.put("dismiss", new ShardReplica.Dismiss(B, LINEAGE, 5));
    samples.put("ask-if-needed", new ShardReplica.AskIfNeeded(PEER_A, B));
    samples.put("not-needed", new ShardReplica.NotNeeded(B));
  }

  private void log() {
    DurableChange.Created created = new DurableChange.Created(A, INITIAL_VOTERS, true);
    logEvent("founded", created);
    logEvent("taken-in", new DurableChange.Created(A, INITIAL_VOTERS, false));
    logEvent("discarded", new DurableChange.Discarded());
    logEvent("exposed", new DurableChange.Exposed());
    logEvent("settled", new DurableChange.Settled());
    logEvent("term", new DurableChange.TermAdvanced(7, Optional.empty()));
    logEvent("vote", new DurableChange.TermAdvanced(7, Optional.of(B)));
    logEvent("entries", new DurableChange.EntriesAppended(entries()));
    logEvent("tail-removed", new DurableChange.TailRemoved(101));
    logEvent(
        "image-installed", new DurableChange.SnapshotInstalled(new Log.Base(80, 3, 1000, MEMBERS)));
    samples.put("blank-state", DurableState.BLANK);
    samples.put("state", state(created, false));
    samples.put("exposed-state", state(created, true));
  }

  private static DurableState state(DurableChange.Created created, boolean exposed) {
    Log log = Log.startingAt(new Log.Base(entries().getFirst().first() - 1, 3, 1000, MEMBERS));
    for (Entry entry : entries()) {
      log = log.append(entry);
    }
    return new DurableState(Optional.of(created), false, 7, Optional.of(B), log, exposed);
  }

  private void logEvent(String name, DurableChange change) {
    samples.put("log-" + name, LogEvent.of(change));
  }

  private void aboutBootstrap(String name, ShardBootstrap.Message message) {
    samples.put(name, new ShardReplica.BootstrapMessage(B, message));
  }

  private void requests() {
    samples.put("write", new Replicator.Write(11, burst(), List.of(), answersTo, rejectionsTo));
    samples.put(
        "write-ack-leader",
        new Replicator.Write(12, burst(), List.of(20L, 21L), answersTo, rejectionsTo));
    samples.put(
        "write-steps", new Replicator.Write(14, stepsBurst(), List.of(), answersTo, rejectionsTo));
    List<NumberedRead> reads =
        List.of(
            new NumberedRead(30, new Operation.Get(Key.utf8("k"))),
            new NumberedRead(31, new Operation.Scan(Bytes.utf8("p"), Optional.empty(), 10)));
    samples.put("read", new Replicator.Read(13, reads, answersTo, rejectionsTo));
    samples.put("open-copy", new Replicator.OpenSnapshot(14, copiesTo, rejectionsTo));
    samples.put("pull-copy", new SnapshotExporter.Pull(128, copiesTo));
    samples.put("close-copy", new SnapshotExporter.Close());
    samples.put("read-local", new Replicator.ReadLocal(reads, answersTo));
    samples.put("await-keys", new ShardReplica.AwaitKeys(Map.of(Key.utf8("q"), 50L), changesTo));
    samples.put("read-changes", new ShardReplica.ReadChanges(Bytes.utf8("p"), 50, changesTo));
    samples.put(
        "read-creations",
        new ShardReplica.ReadChanges(
            Bytes.utf8("p"), 50, ChangeDetail.KEYS_AND_CREATIONS, changesTo));
    samples.put(
        "read-notifications",
        new ShardReplica.ReadChanges(Bytes.utf8("p"), 50, ChangeDetail.NOTIFICATIONS, changesTo));
  }

  private void answers() {
    Answers answers =
        new Answers(
            3,
            List.of(
                new Answers.Answer(
                    20,
                    new Outcome.Done(
                        new Result.Written(new Revision(102), true),
                        new Assurance.Acknowledged(Ack.QUORUM))),
                new Answers.Answer(
                    30,
                    new Outcome.Done(
                        new Result.Found(
                            Bytes.utf8("v"),
                            new Revision(102),
                            Optional.of(Duration.ofMillis(1500))),
                        new Assurance.Linearizable())),
                new Answers.Answer(
                    31, new Outcome.Refused(new Refusal.NotAnInteger(Key.utf8("k"))))));
    samples.put("answers", answers);
    samples.put(
        "slow-steps", Answers.ofSlowSteps(2, List.of(new Answers.SlowStep(20, 1, 45_000_000))));
    samples.put(
        "answers-to-steps",
        new Answers(
            3,
            List.of(
                new Answers.Answer(
                    22,
                    new Outcome.Done(
                        new Result.Many(
                            List.of(
                                new Result.Counted(3),
                                new Result.Failed(new Refusal.Overflow(Key.utf8("k"))))),
                        new Assurance.Acknowledged(Ack.QUORUM))))));
    samples.put(
        "changes",
        new Changes(
            3,
            50,
            103,
            true,
            List.of(
                new Changes.Event(
                    Key.utf8("k"), new Revision(101), Optional.of(Bytes.utf8("v")), List.of()),
                new Changes.Event(Key.utf8("k"), new Revision(102), Optional.empty(), List.of()))));
    samples.put(
        "changes-with-causes",
        new Changes(
            15,
            100,
            105,
            false,
            List.of(
                new Changes.Event(
                    Key.utf8("k"),
                    new Revision(101),
                    Optional.of(Bytes.utf8("v")),
                    List.of(Cause.EXPIRED, Cause.SET)),
                new Changes.Event(
                    Key.utf8("k"), new Revision(102), Optional.empty(), List.of(Cause.DELETE)))));
    snapshotPages();
    samples.put("parcel", new LargeMessageReceiver.LargeMessage<>(answersTo, answers));
  }

  private void snapshotPages() {
    LogPosition position = new LogPosition(-77, 103, 5);
    Entry entry = new Entry(5, 104, 1_700_000_000_001L, new Payload.Commands(List.of(burst())));
    samples.put("pull-chunk", new SnapshotExporter.PullChunk(2, copiesTo));
    samples.put(
        "copy-chunk",
        new SnapshotExporter.Chunk(position, 1_700_000_000_000L, 2, 3, 900, Bytes.utf8("rows")));
    samples.put("read-log", new Replicator.ReadLog(-9, position, 1 << 20, entriesTo));
    samples.put("log-page", new LogPage(LogPage.Status.COMPLETE, List.of(entry)));
    samples.put("log-page-more", new LogPage(LogPage.Status.MORE, List.of(entry)));
    samples.put("log-gap", LogPage.of(LogPage.Status.GAP));
    samples.put("copy-opened", new SnapshotExporter.Opened(103, copiesFrom));
    samples.put(
        "copy-piece",
        new SnapshotExporter.Page(
            128,
            130,
            true,
            false,
            List.of(
                new Result.Entry(
                    Key.utf8("k"), Bytes.utf8("v"), new Revision(102), Optional.empty()),
                new Result.Entry(
                    Key.utf8("l"),
                    Bytes.EMPTY,
                    new Revision(103),
                    Optional.of(Duration.ofMillis(1500))))));
  }

  private static Burst stepsBurst() {
    Key key = Key.utf8("k");
    Key to = Key.utf8("to");
    BurstEncoder encoder = new BurstEncoder(77);
    encoder.add(
        22,
        new Operation.Steps(
            List.of(new Operation.Check(key, Condition.PRESENT)),
            List.of(
                new Step.Look(key),
                new Step.Peek(key),
                new Step.Make(new Operation.Increment(key, 5)),
                new Step.Together(
                    new Operation.Batch(
                        List.of(new Operation.Check(to, Condition.ABSENT)),
                        List.of(Operation.Set.of(to, Bytes.utf8("v"))))),
                new Step.Retime(key, Optional.of(Duration.ofMillis(1500)), Step.When.LATER),
                new Step.Retime(key, Optional.empty(), Step.When.SOME),
                new Step.Splice(key, Step.Splice.END, Bytes.utf8("tail")),
                new Step.AddDecimal(key, new BigDecimal("-10.25")),
                new Step.Copy(key, to, true, false))));
    return encoder.build(19);
  }

  private static Burst burst() {
    BurstEncoder encoder = new BurstEncoder(77);
    encoder.add(20, Operation.Set.of(Key.utf8("k"), Bytes.utf8("v")));
    encoder.add(21, Operation.Delete.of(Key.utf8("k")));
    return encoder.build(19);
  }
}
