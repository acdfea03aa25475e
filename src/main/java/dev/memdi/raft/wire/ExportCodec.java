package dev.memdi.raft.wire;

import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.FrameReader;
import dev.memdi.api.codec.FrameWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.ResultCodec;
import dev.memdi.cluster.transport.RefCodec;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.core.log.LogPosition;
import java.util.List;

/**
 * Encodes the messages between edges and replicas about the export of a shard's snapshot and log.
 * Archives store chunks and pages of the log in the same form, so that never changes.
 */
public record ExportCodec(RefCodec refs) {

  void writeOpen(Replicator.OpenSnapshot open, ByteWriter out) {
    out.putVarint(open.number());
    refs.write(open.replyTo(), out);
    refs.write(open.rejectTo(), out);
  }

  Replicator.OpenSnapshot readOpen(ByteReader in) {
    return new Replicator.OpenSnapshot(in.takeVarint(), refs.read(in), refs.read(in));
  }

  void writePull(SnapshotExporter.Pull pull, ByteWriter out) {
    out.putVarint(pull.from());
    refs.write(pull.replyTo(), out);
  }

  SnapshotExporter.Pull readPull(ByteReader in) {
    return new SnapshotExporter.Pull(
        in.takeUpTo(Long.MAX_VALUE, "a number of keys"), refs.read(in));
  }

  void writeOpened(SnapshotExporter.Opened opened, ByteWriter out) {
    out.putVarint(opened.revision());
    refs.write(opened.reader(), out);
  }

  SnapshotExporter.Opened readOpened(ByteReader in) {
    return new SnapshotExporter.Opened(in.takeUpTo(Long.MAX_VALUE, "a revision"), refs.read(in));
  }

  void writePullChunk(SnapshotExporter.PullChunk pull, ByteWriter out) {
    out.putInt(pull.number());
    refs.write(pull.replyTo(), out);
  }

  SnapshotExporter.PullChunk readPullChunk(ByteReader in) {
    return new SnapshotExporter.PullChunk(in.takeInt(), refs.read(in));
  }

  public static void writeChunk(SnapshotExporter.Chunk chunk, FrameWriter out) {
    chunk.position().write(out.head());
    out.head().putSigned(chunk.shardTime());
    out.head().putInt(chunk.number());
    out.head().putInt(chunk.count());
    out.head().putSigned(chunk.wholeBytes());
    out.putBulk(chunk.bytes());
  }

  public static SnapshotExporter.Chunk readChunk(FrameReader in) {
    ByteReader head = in.head();
    return new SnapshotExporter.Chunk(
        LogPosition.read(head),
        head.takeSigned(),
        head.takeInt(),
        head.takeInt(),
        head.takeSigned(),
        in.takeBulk());
  }

  void writeReadLog(Replicator.ReadLog read, ByteWriter out) {
    out.putLong(read.reader());
    read.after().write(out);
    out.putInt(read.maxBytes());
    refs.write(read.replyTo(), out);
  }

  Replicator.ReadLog readReadLog(ByteReader in) {
    return new Replicator.ReadLog(in.takeLong(), LogPosition.read(in), in.takeInt(), refs.read(in));
  }

  @SuppressWarnings("EnumOrdinal") // the order of the statuses is fixed
  public static void writeLogPage(LogPage page, FrameWriter out) {
    out.head().putVarint(page.status().ordinal());
    EntryCodec.writeAll(page.entries(), out);
  }

  @SuppressWarnings("EnumOrdinal")
  public static LogPage readLogPage(FrameReader in) {
    LogPage.Status[] all = LogPage.Status.values();
    LogPage.Status status = all[(int) in.head().takeUpTo(all.length - 1, "a page's status")];
    return new LogPage(status, EntryCodec.readAll(in));
  }

  static void writePage(SnapshotExporter.Page piece, ByteWriter out) {
    out.putVarint(piece.from());
    out.putVarint(piece.next());
    Result page = new Result.Page(piece.entries(), !piece.last());
    // the wrapper marks a page that has collections
    ResultCodec.write(piece.collections() ? new Result.Many(List.of(page)) : page, out);
  }

  static SnapshotExporter.Page readPage(ByteReader in) {
    long from = in.takeUpTo(Long.MAX_VALUE, "a number of keys");
    long next = in.takeUpTo(Long.MAX_VALUE, "a number of keys");
    Result result = ResultCodec.read(in);
    boolean collections = result instanceof Result.Many;
    if (result instanceof Result.Many(List<Result> pages) && pages.size() == 1) {
      result = pages.getFirst();
    }
    if (!(result instanceof Result.Page page)) {
      throw new MalformedBytesException("a part of a snapshot that is no page");
    }
    return new SnapshotExporter.Page(from, next, !page.more(), collections, page.entries());
  }
}
