package dev.memdi.raft.wire;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.FrameReader;
import dev.memdi.api.codec.FrameWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Message.SaveClaim.State;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Peer;
import java.util.List;

/** Encodes the messages between replicators as frames: a tag and the term, then the fields. */
final class MessageCodec {
  private static final int APPEND = 1;
  private static final int APPENDED = 2;
  private static final int REJECTED = 3;
  private static final int SNAPSHOT_CHUNK = 4;
  private static final int SNAPSHOT_PROGRESS = 5;
  private static final int CAMPAIGN_NOW = 6;
  private static final int ASK_CATCH_UP_INDEX = 7;
  private static final int CATCH_UP_INDEX = 8;
  private static final int APPEND_WITH_OFFER = 9;
  private static final int OFFER = 10;
  private static final int SAVE_CLAIM = 11;

  private static final List<State> STATES = List.of(State.values());

  private MessageCodec() {}

  static void writeFromPeer(Replicator.FromPeer message, FrameWriter out) {
    PeerCodec.write(message.from(), out.head());
    out.head().putNodeId(message.to());
    out.head().putLong(message.lineage());
    write(message.message(), out);
  }

  static Replicator.FromPeer readFromPeer(FrameReader in) {
    Peer from = PeerCodec.read(in.head());
    NodeId to = in.head().takeNodeId();
    long lineage = in.head().takeLong();
    return new Replicator.FromPeer(from, to, lineage, read(in));
  }

  static void write(Message message, FrameWriter out) {
    ByteWriter head = out.head();
    head.putByte(tagOf(message));
    head.putVarint(message.term());
    switch (message) {
      case Message.Append append -> writeAppend(append, out);
      case Message.Offer(long _, long index) -> head.putVarint(index);
      case Message.Appended(long _, long match, long sentAt) -> {
        head.putVarint(match);
        head.putLong(sentAt);
      }
      case Message.Rejected rejected -> {
        head.putVarint(rejected.previousIndex());
        head.putVarint(rejected.hintIndex());
        head.putVarint(rejected.hintTerm());
        head.putLong(rejected.sentAt());
      }
      case Message.SnapshotChunk chunk -> writeChunk(chunk, out);
      case Message.SnapshotProgress(long _, long snapshotIndex, int nextChunk, long sentAt) -> {
        head.putVarint(snapshotIndex);
        head.putVarint(nextChunk);
        head.putLong(sentAt);
      }
      case Message.AskCatchUpIndex(long _, long runId) -> head.putLong(runId);
      case Message.CatchUpIndex(long _, long runId, long index) -> {
        head.putLong(runId);
        head.putVarint(index);
      }
      case Message.SaveClaim(long _, State state, long ticket) -> {
        head.putVarint(STATES.indexOf(state));
        head.putLong(ticket);
      }
      case Message.CampaignNow(long _, NodeId target) -> head.putNodeId(target);
    }
  }

  private static int tagOf(Message message) {
    return switch (message) {
      case Message.Append append -> append.offer() == 0 ? APPEND : APPEND_WITH_OFFER;
      case Message.Offer _ -> OFFER;
      case Message.Appended _ -> APPENDED;
      case Message.Rejected _ -> REJECTED;
      case Message.SnapshotChunk _ -> SNAPSHOT_CHUNK;
      case Message.SnapshotProgress _ -> SNAPSHOT_PROGRESS;
      case Message.AskCatchUpIndex _ -> ASK_CATCH_UP_INDEX;
      case Message.CatchUpIndex _ -> CATCH_UP_INDEX;
      case Message.SaveClaim _ -> SAVE_CLAIM;
      case Message.CampaignNow _ -> CAMPAIGN_NOW;
    };
  }

  static Message read(FrameReader in) {
    ByteReader head = in.head();
    int tag = head.takeByte();
    long term = EntryCodec.takeTerm(head);
    return switch (tag) {
      case APPEND -> readAppend(term, 0, in);
      case APPEND_WITH_OFFER -> readAppend(term, EntryCodec.takeIndex(head), in);
      case OFFER -> new Message.Offer(term, EntryCodec.takeIndex(head));
      case APPENDED -> new Message.Appended(term, EntryCodec.takeIndex(head), head.takeLong());
      case REJECTED ->
          new Message.Rejected(
              term,
              EntryCodec.takeIndex(head),
              EntryCodec.takeIndex(head),
              EntryCodec.takeTerm(head),
              head.takeLong());
      case SNAPSHOT_CHUNK -> readChunk(term, in);
      case SNAPSHOT_PROGRESS ->
          new Message.SnapshotProgress(
              term, EntryCodec.takeIndex(head), takeChunkNumber(head), head.takeLong());
      case ASK_CATCH_UP_INDEX -> new Message.AskCatchUpIndex(term, head.takeLong());
      case CATCH_UP_INDEX ->
          new Message.CatchUpIndex(term, head.takeLong(), EntryCodec.takeIndex(head));
      case SAVE_CLAIM ->
          new Message.SaveClaim(
              term, head.takeOneOf(STATES, "the state of a claim"), head.takeLong());
      case CAMPAIGN_NOW -> new Message.CampaignNow(term, head.takeNodeId());
      default -> throw new MalformedBytesException("no message has the tag " + tag);
    };
  }

  private static void writeAppend(Message.Append append, FrameWriter out) {
    ByteWriter head = out.head();
    if (append.offer() != 0) {
      head.putVarint(append.offer());
    }
    head.putVarint(append.previousIndex());
    head.putVarint(append.previousTerm());
    head.putVarint(append.commit());
    head.putLong(append.sentAt());
    head.putSigned(append.shardTime());
    EntryCodec.writeAll(append.entries(), out);
  }

  private static Message readAppend(long term, long offer, FrameReader in) {
    ByteReader head = in.head();
    long previousIndex = EntryCodec.takeIndex(head);
    long previousTerm = EntryCodec.takeTerm(head);
    long commit = EntryCodec.takeIndex(head);
    long sentAt = head.takeLong();
    long shardTime = head.takeSigned();
    List<Entry> entries = EntryCodec.readAll(in);
    return new Message.Append(
        term, previousIndex, previousTerm, entries, commit, sentAt, shardTime, offer);
  }

  private static void writeChunk(Message.SnapshotChunk chunk, FrameWriter out) {
    ByteWriter head = out.head();
    ConfigurationCodec.writeBase(chunk.base(), head);
    head.putVarint(chunk.chunk());
    head.putVarint(chunk.chunks());
    head.putLong(chunk.sentAt());
    head.putSigned(chunk.shardTime());
    out.putBulk(chunk.bytes());
  }

  private static Message readChunk(long term, FrameReader in) {
    ByteReader head = in.head();
    Log.Base base = ConfigurationCodec.readBase(head);
    int chunk = takeChunkNumber(head);
    int chunks = takeChunkNumber(head);
    long sentAt = head.takeLong();
    long shardTime = head.takeSigned();
    Bytes bytes = in.takeBulk();
    return new Message.SnapshotChunk(term, base, chunk, chunks, bytes, sentAt, shardTime);
  }

  private static int takeChunkNumber(ByteReader in) {
    return (int) in.takeUpTo(Integer.MAX_VALUE, "the number of a chunk");
  }
}
