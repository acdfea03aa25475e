package dev.memdi.resharding.copy;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.RetirementHook.LockPoint;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.cluster.peer.PeerNote;
import java.util.TreeMap;

/**
 * Encodes a {@link CopyMessage} as a {@link PeerNote}, whose name is the attempt's new generation.
 */
final class CopyCodec {
  private static final int POLL = 1;
  private static final int REPORT = 2;
  private static final int START = 3;
  private static final int STOP = 4;
  private static final int SWITCH = 5;
  private static final int FINISH = 6;
  private static final int ANSWER = 7;

  private CopyCodec() {}

  static PeerNote encode(ShardGeneration to, CopyMessage message) {
    Bytes name = ByteWriter.encode(out -> ReshardingCodec.write(to, out));
    ByteWriter body = new ByteWriter();
    int kind = write(message, body);
    return new PeerNote(PeerNote.Topic.RESHARDING_COPY, kind, 0, name, body.toBytes());
  }

  private static int write(CopyMessage message, ByteWriter out) {
    return switch (message) {
      case CopyMessage.Poll poll -> {
        ReshardingCodec.write(poll.from(), out);
        yield POLL;
      }
      case CopyMessage.Report report -> {
        out.putList(report.led(), out::putInt);
        out.putMap(report.copiers(), out::putInt, progress -> putProgress(progress, out));
        yield REPORT;
      }
      case CopyMessage.Start start -> {
        ReshardingCodec.write(start.from(), out);
        out.putInt(start.source());
        yield START;
      }
      case CopyMessage.Stop _ -> STOP;
      case CopyMessage.Switch request -> {
        out.putVarint(request.call());
        ReshardingCodec.write(request.from(), out);
        out.putList(request.copiers(), out::putNodeId);
        out.putDuration(request.maxPause());
        yield SWITCH;
      }
      case CopyMessage.Finish finish -> {
        out.putVarint(finish.call());
        out.putInt(finish.source());
        out.putVarint(finish.locks().size());
        for (LockPoint lock : finish.locks()) {
          out.putVarint(lock.index());
          out.putSigned(lock.shardTime());
        }
        out.putDuration(finish.timeout());
        yield FINISH;
      }
      case CopyMessage.Answer answer -> {
        out.putVarint(answer.call());
        out.putDuration(answer.result().pause());
        out.putOptional(answer.result().problem(), out::putText);
        yield ANSWER;
      }
    };
  }

  static ShardGeneration attemptOf(PeerNote note) {
    return ReshardingCodec.readGeneration(new ByteReader(note.name()));
  }

  static CopyMessage decode(PeerNote note) {
    ByteReader in = new ByteReader(note.body());
    return switch (note.kind()) {
      case POLL -> new CopyMessage.Poll(ReshardingCodec.readGeneration(in));
      case REPORT ->
          new CopyMessage.Report(
              in.takeList("shards", in::takeInt),
              in.takeMap("copiers", new TreeMap<>(), in::takeInt, () -> takeProgress(in)));
      case START -> new CopyMessage.Start(ReshardingCodec.readGeneration(in), in.takeInt());
      case STOP -> new CopyMessage.Stop();
      case SWITCH ->
          new CopyMessage.Switch(
              in.takeVarint(),
              ReshardingCodec.readGeneration(in),
              in.takeList("nodes", () -> new NodeId(in.takeText(), in.takeLong())),
              in.takeDuration());
      case FINISH ->
          new CopyMessage.Finish(
              in.takeVarint(),
              in.takeInt(),
              in.takeList("locks", () -> new LockPoint(in.takeVarint(), in.takeSigned())),
              in.takeDuration());
      case ANSWER ->
          new CopyMessage.Answer(
              in.takeVarint(),
              new CopyAttempt.SwitchResult(in.takeDuration(), in.takeOptional(in::takeText)));
      default ->
          throw new MalformedBytesException("no message of a copy has the kind " + note.kind());
    };
  }

  private static void putProgress(CopyAttempt.Progress progress, ByteWriter out) {
    out.putVarint(progress.copiedBytes());
    out.putVarint(progress.totalBytes());
    out.putBoolean(progress.ready());
    out.putOptional(progress.failure(), out::putText);
  }

  private static CopyAttempt.Progress takeProgress(ByteReader in) {
    return new CopyAttempt.Progress(
        in.takeVarint(), in.takeVarint(), in.takeBoolean(), in.takeOptional(in::takeText));
  }
}
