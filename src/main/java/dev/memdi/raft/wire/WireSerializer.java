package dev.memdi.raft.wire;

import dev.memdi.api.Answers;
import dev.memdi.api.Changes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.ChangesCodec;
import dev.memdi.api.codec.FrameReader;
import dev.memdi.api.codec.FrameSerializer;
import dev.memdi.api.codec.FrameWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.cluster.transport.RefCodec;
import dev.memdi.raft.ElectionCoordinator;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.RemoteMessage;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.SnapshotExporter;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Pekko serializer for every {@link RemoteMessage}, {@link Answers} and {@link Changes}. It uses
 * the codecs of this package. Registered in {@code reference.conf}.
 */
public final class WireSerializer extends SerializerWithStringManifest
    implements ByteBufferSerializer, FrameSerializer {
  /** Identifies this serializer on every node, so it must never change. */
  public static final int IDENTIFIER = 4100;

  private final RequestCodec requests;
  private final ExportCodec exports;

  public WireSerializer(ExtendedActorSystem system) {
    RefCodec refs = new RefCodec(system);
    this.requests = new RequestCodec(refs);
    this.exports = new ExportCodec(refs);
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  /** The manifest of a write on its way from an edge to its leader. */
  public static String writeManifest() {
    return FrameKind.WRITE.manifest();
  }

  @Override
  public String manifest(Object message) {
    return kindOf(message).manifest();
  }

  @Override
  public byte[] toBinary(Object message) {
    return frame(message).toArray();
  }

  @Override
  public void toBinary(Object message, ByteBuffer out) {
    frame(message).writeTo(out);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return fromBinary(ByteBuffer.wrap(bytes), manifest);
  }

  @Override
  public Object fromBinary(ByteBuffer bytes, String manifest) throws NotSerializableException {
    FrameKind kind =
        FrameKind.of(manifest)
            .orElseThrow(() ->
                new NotSerializableException(
                    "this node knows no frame with the manifest '%s'".formatted(manifest)));
    try {
      FrameReader in = new FrameReader(bytes);
      Object message = read(kind, in);
      in.expectEnd();
      return message;
    } catch (MalformedBytesException e) {
      throw new MalformedBytesException(
          "a frame with the manifest '%s': %s".formatted(manifest, e.getMessage()));
    }
  }

  private static FrameKind kindOf(Object message) {
    return switch (message) {
      case RemoteMessage remote -> kindOfRemote(remote);
      case Answers answers ->
          answers.slowSteps().isEmpty() ? FrameKind.ANSWERS : FrameKind.SLOW_STEPS;
      case Changes changes ->
          ChangesCodec.tellsCauses(changes) ? FrameKind.CHANGES_WITH_CAUSES : FrameKind.CHANGES;
      default -> throw new IllegalArgumentException("no frame holds a " + message.getClass());
    };
  }

  private static FrameKind kindOfRemote(RemoteMessage message) {
    return switch (message) {
      case Replicator.FromPeer _ -> FrameKind.FROM_PEER;
      case Replicator.Write _ -> FrameKind.WRITE;
      case Replicator.Read _ -> FrameKind.READ;
      case Replicator.ReadLocal _ -> FrameKind.READ_LOCAL;
      case Replicator.OpenSnapshot _ -> FrameKind.OPEN_SNAPSHOT;
      case SnapshotExporter.Pull _ -> FrameKind.PULL_PAGE;
      case SnapshotExporter.Close _ -> FrameKind.CLOSE_SNAPSHOT;
      case SnapshotExporter.Opened _ -> FrameKind.SNAPSHOT_OPENED;
      case SnapshotExporter.Page _ -> FrameKind.SNAPSHOT_PAGE;
      case SnapshotExporter.PullChunk _ -> FrameKind.PULL_CHUNK;
      case SnapshotExporter.Chunk _ -> FrameKind.SNAPSHOT_CHUNK;
      case Replicator.ReadLog _ -> FrameKind.READ_LOG;
      case LogPage _ -> FrameKind.LOG_PAGE;
      case Replicator.TransferLeadership _ -> FrameKind.TRANSFER_LEADERSHIP;
      case Replicator.SkipTo _ -> FrameKind.SKIP_TO;
      case ShardReplica.BootstrapMessage _ -> FrameKind.BOOTSTRAP;
      case ShardReplica.Invite _ -> FrameKind.INVITE;
      case ShardReplica.Dismiss _ -> FrameKind.DISMISS;
      case ShardReplica.AskIfNeeded _ -> FrameKind.ASK_IF_NEEDED;
      case ShardReplica.NotNeeded _ -> FrameKind.NOT_NEEDED;
      case ShardReplica.ReadChanges read ->
          switch (read.detail()) {
            case VALUES -> FrameKind.READ_CHANGES;
            case KEYS_AND_CREATIONS -> FrameKind.READ_CREATIONS;
            case NOTIFICATIONS -> FrameKind.READ_NOTIFICATIONS;
          };
      case ShardReplica.AwaitKeys _ -> FrameKind.AWAIT_KEYS;
      case ElectionCoordinator.Ask _ -> FrameKind.ASK;
      case ElectionCoordinator.Answer answer ->
          answer.logComplete() ? FrameKind.ANSWER : FrameKind.SUSPECT_LOG_ANSWER;
      case RejectedBurst _ -> FrameKind.REJECTED_BURST;
    };
  }

  @Override
  public FrameWriter frame(Object message) {
    FrameWriter out = new FrameWriter();
    switch (message) {
      case RemoteMessage remote -> write(remote, out);
      case Answers report when !report.slowSteps().isEmpty() ->
          OutcomeCodec.writeSlowSteps(report, out.head());
      case Answers answers -> OutcomeCodec.writeAnswers(answers, out.head());
      case Changes changes -> ChangesCodec.write(changes, out.head());
      default -> throw new IllegalArgumentException("no frame holds a " + message.getClass());
    }
    return out;
  }

  private void write(RemoteMessage message, FrameWriter out) {
    ByteWriter head = out.head();
    switch (message) {
      case Replicator.FromPeer m -> MessageCodec.writeFromPeer(m, out);
      case Replicator.Write m -> requests.writeWrite(m, out);
      case Replicator.Read m -> requests.writeRead(m, head);
      case Replicator.ReadLocal m -> requests.writeReadLocal(m, head);
      case Replicator.OpenSnapshot m -> exports.writeOpen(m, head);
      case SnapshotExporter.Pull m -> exports.writePull(m, head);
      case SnapshotExporter.Close _ -> {}
      case SnapshotExporter.Opened m -> exports.writeOpened(m, head);
      case SnapshotExporter.Page m -> ExportCodec.writePage(m, head);
      case SnapshotExporter.PullChunk m -> exports.writePullChunk(m, head);
      case SnapshotExporter.Chunk m -> ExportCodec.writeChunk(m, out);
      case Replicator.ReadLog m -> exports.writeReadLog(m, head);
      case LogPage m -> ExportCodec.writeLogPage(m, out);
      case Replicator.TransferLeadership m -> ReplicaCodec.writeTransfer(m, head);
      case Replicator.SkipTo m -> head.putVarint(m.index());
      case ShardReplica.BootstrapMessage m -> BootstrapCodec.writeBootstrap(m, head);
      case ShardReplica.Invite m -> BootstrapCodec.writeInvite(m, head);
      case ShardReplica.Dismiss m -> BootstrapCodec.writeDismiss(m, head);
      case ShardReplica.AskIfNeeded m -> {
        PeerCodec.write(m.from(), head);
        head.putNodeId(m.to());
      }
      case ShardReplica.NotNeeded m -> head.putNodeId(m.to());
      case ShardReplica.ReadChanges m -> requests.writeReadChanges(m, head);
      case ShardReplica.AwaitKeys m -> requests.writeAwaitKeys(m, head);
      case ElectionCoordinator.Ask m -> ElectionCodec.writeAsk(m, head);
      case ElectionCoordinator.Answer m -> ElectionCodec.writeAnswer(m, head);
      case RejectedBurst m -> ReplicaCodec.writeRejected(m, head);
    }
  }

  private Object read(FrameKind kind, FrameReader in) {
    ByteReader head = in.head();
    return switch (kind) {
      case FROM_PEER -> MessageCodec.readFromPeer(in);
      case WRITE -> requests.readWrite(in);
      case READ -> requests.readRead(head);
      case READ_LOCAL -> requests.readReadLocal(head);
      case READ_CHANGES -> requests.readReadChanges(head, ChangeDetail.VALUES);
      case READ_CREATIONS -> requests.readReadChanges(head, ChangeDetail.KEYS_AND_CREATIONS);
      case READ_NOTIFICATIONS -> requests.readReadChanges(head, ChangeDetail.NOTIFICATIONS);
      case AWAIT_KEYS -> requests.readAwaitKeys(head);
      case OPEN_SNAPSHOT -> exports.readOpen(head);
      case PULL_PAGE -> exports.readPull(head);
      case CLOSE_SNAPSHOT -> new SnapshotExporter.Close();
      case SNAPSHOT_OPENED -> exports.readOpened(head);
      case SNAPSHOT_PAGE -> ExportCodec.readPage(head);
      case PULL_CHUNK -> exports.readPullChunk(head);
      case SNAPSHOT_CHUNK -> ExportCodec.readChunk(in);
      case READ_LOG -> exports.readReadLog(head);
      case LOG_PAGE -> ExportCodec.readLogPage(in);
      case TRANSFER_LEADERSHIP -> ReplicaCodec.readTransfer(head);
      case SKIP_TO -> new Replicator.SkipTo(EntryCodec.takeFloor(head));
      case BOOTSTRAP -> BootstrapCodec.readBootstrap(head);
      case INVITE -> BootstrapCodec.readInvite(head);
      case DISMISS -> BootstrapCodec.readDismiss(head);
      case ASK_IF_NEEDED -> new ShardReplica.AskIfNeeded(PeerCodec.read(head), head.takeNodeId());
      case NOT_NEEDED -> new ShardReplica.NotNeeded(head.takeNodeId());
      case ASK -> ElectionCodec.readAsk(head);
      case ANSWER -> ElectionCodec.readAnswer(head, true);
      case SUSPECT_LOG_ANSWER -> ElectionCodec.readAnswer(head, false);
      case REJECTED_BURST -> ReplicaCodec.readRejected(head);
      case ANSWERS -> OutcomeCodec.readAnswers(head);
      case SLOW_STEPS -> OutcomeCodec.readSlowSteps(head);
      case CHANGES -> ChangesCodec.read(head, false);
      case CHANGES_WITH_CAUSES -> ChangesCodec.read(head, true);
    };
  }
}
