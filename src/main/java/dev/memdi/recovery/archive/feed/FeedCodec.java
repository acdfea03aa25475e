package dev.memdi.recovery.archive.feed;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.CheckedRecords;
import dev.memdi.api.codec.FrameReader;
import dev.memdi.api.codec.FrameWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.wire.ExportCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The bodies of the archiver's requests and answers. Answers are {@link CheckedRecords}.
 *
 * <pre>
 *   request for entries = version 1 | reader 8 | cursor
 *   its answer          = 1 head: cluster | shards,  then for each shard  2 page of the log
 *   a point             = 3 point
 *   a base              = 3 point,  then shard by shard  4 chunk
 * </pre>
 */
public final class FeedCodec {
  private static final int VERSION = 1;
  private static final int HEAD = 1;
  private static final int PAGE = 2;
  private static final int POINT = 3;
  private static final int CHUNK = 4;

  /** See {@link dev.memdi.routing.Router#readLog}. */
  public record LogRequest(long reader, LogCursor after) {
    /** The reader that asks only for the cluster's ID, and gets no pages. */
    public static final long NO_READER = 0;
  }

  /** One page for each shard; none for a leaderless keyspace, or without a reader. */
  public record LogAnswer(String cluster, List<LogPage> pages) {}

  private FeedCodec() {}

  public static Bytes encode(LogRequest request) {
    ByteWriter out = new ByteWriter();
    out.putByte(VERSION);
    out.putLong(request.reader);
    request.after.write(out);
    return out.toBytes();
  }

  public static LogRequest readRequest(Bytes body) {
    ByteReader in = new ByteReader(body);
    int version = in.takeByte();
    if (version != VERSION) {
      throw new MalformedBytesException(
          "it has version %d, and this node reads version %d".formatted(version, VERSION));
    }
    LogRequest request = new LogRequest(in.takeLong(), LogCursor.read(in));
    in.expectEnd();
    return request;
  }

  /** Encodes the record of an answer with that number. It has one more than it has pages. */
  public static Bytes record(LogAnswer answer, int number) {
    if (number > 0) {
      return CheckedRecords.encode(number, PAGE, encode(answer.pages.get(number - 1)));
    }
    ByteWriter out = new ByteWriter();
    out.putText(answer.cluster);
    out.putVarint(answer.pages.size());
    return CheckedRecords.encode(0, HEAD, out.toBytes());
  }

  public static LogAnswer readAnswer(InputStream body) throws IOException {
    var records = new CheckedRecords.Reader(body);
    ByteReader head = new ByteReader(next(records, HEAD));
    String cluster = head.takeText();
    List<LogPage> pages = new ArrayList<>();
    for (long left = head.takeVarint(); left > 0; left--) {
      pages.add(readPage(next(records, PAGE)));
    }
    return new LogAnswer(cluster, pages);
  }

  public static Bytes encode(LogPage page) {
    FrameWriter out = new FrameWriter();
    ExportCodec.writeLogPage(page, out);
    return Bytes.wrap(out.toArray());
  }

  public static LogPage readPage(Bytes bytes) {
    return ExportCodec.readLogPage(new FrameReader(bytes.array()));
  }

  public static Bytes record(RestorePoint point) {
    return CheckedRecords.encode(0, POINT, ByteWriter.encode(point::write));
  }

  public static RestorePoint readPoint(CheckedRecords.Reader records) throws IOException {
    return RestorePoint.read(new ByteReader(next(records, POINT)));
  }

  /** Encodes the record of a base with that number. Its first chunk has the number 1. */
  public static Bytes record(SnapshotExporter.Chunk chunk, long number) {
    return CheckedRecords.encode(number, CHUNK, encode(chunk));
  }

  public static SnapshotExporter.Chunk readChunk(CheckedRecords.Reader records) throws IOException {
    return readChunk(next(records, CHUNK));
  }

  public static Bytes encode(SnapshotExporter.Chunk chunk) {
    FrameWriter out = new FrameWriter();
    ExportCodec.writeChunk(chunk, out);
    return Bytes.wrap(out.toArray());
  }

  public static SnapshotExporter.Chunk readChunk(Bytes bytes) {
    return ExportCodec.readChunk(new FrameReader(bytes.array()));
  }

  private static Bytes next(CheckedRecords.Reader records, int kind) throws IOException {
    CheckedRecords.One record = records.next();
    if (record.kind() != kind) {
      throw new MalformedBytesException(
          "a record of kind %d in place of %d".formatted(record.kind(), kind));
    }
    return record.payload();
  }
}
