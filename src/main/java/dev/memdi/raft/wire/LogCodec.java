package dev.memdi.raft.wire;

import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.FrameReader;
import dev.memdi.api.codec.FrameWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import java.util.List;
import java.util.Optional;

/**
 * Encodes a replica's durable changes: a tag, then the fields. Entries are encoded as in messages.
 */
final class LogCodec {
  private static final int CREATED = 1;
  private static final int TERM_ADVANCED = 2;
  private static final int ENTRIES_APPENDED = 3;
  private static final int TAIL_REMOVED = 4;
  private static final int SNAPSHOT_INSTALLED = 5;
  private static final int DISCARDED = 6;
  private static final int EXPOSED = 7;
  private static final int SETTLED = 8;

  private LogCodec() {}

  static void write(DurableChange change, FrameWriter out) {
    ByteWriter head = out.head();
    switch (change) {
      case DurableChange.Created created -> {
        head.putByte(CREATED);
        writeCreated(created, head);
      }
      case DurableChange.TermAdvanced(long term, Optional<NodeId> vote) -> {
        head.putByte(TERM_ADVANCED);
        writeTerm(term, vote, head);
      }
      case DurableChange.EntriesAppended(List<Entry> entries) -> {
        head.putByte(ENTRIES_APPENDED);
        EntryCodec.writeAll(entries, out);
      }
      case DurableChange.TailRemoved(long from) -> head.tag(TAIL_REMOVED).putVarint(from);
      case DurableChange.SnapshotInstalled(Log.Base base) -> {
        head.putByte(SNAPSHOT_INSTALLED);
        ConfigurationCodec.writeBase(base, head);
      }
      case DurableChange.Discarded() -> head.putByte(DISCARDED);
      case DurableChange.Exposed() -> head.putByte(EXPOSED);
      case DurableChange.Settled() -> head.putByte(SETTLED);
    }
  }

  static DurableChange read(FrameReader in) {
    ByteReader head = in.head();
    int tag = head.takeByte();
    return switch (tag) {
      case CREATED -> readCreated(head);
      case TERM_ADVANCED ->
          new DurableChange.TermAdvanced(EntryCodec.takeTerm(head), readVote(head));
      case ENTRIES_APPENDED -> new DurableChange.EntriesAppended(EntryCodec.readAll(in));
      case TAIL_REMOVED -> new DurableChange.TailRemoved(EntryCodec.takeIndex(head));
      case SNAPSHOT_INSTALLED ->
          new DurableChange.SnapshotInstalled(ConfigurationCodec.readBase(head));
      case DISCARDED -> new DurableChange.Discarded();
      case EXPOSED -> new DurableChange.Exposed();
      case SETTLED -> new DurableChange.Settled();
      default -> throw new MalformedBytesException("no change of a log has the tag " + tag);
    };
  }

  static void writeState(DurableState state, FrameWriter out) {
    ByteWriter head = out.head();
    head.putOptional(state.created(), created -> writeCreated(created, head));
    head.putBoolean(state.discarded());
    writeTerm(state.term(), state.vote(), head);
    ConfigurationCodec.writeBase(state.log().base(), head);
    EntryCodec.writeAll(state.log().between(state.log().baseIndex(), state.log().lastIndex()), out);
  }

  /**
   * @param exposed whether the log may lack acknowledged entries, from the manifest
   */
  static DurableState readState(FrameReader in, boolean exposed) {
    ByteReader head = in.head();
    Optional<DurableChange.Created> created = head.takeOptional(() -> readCreated(head));
    boolean discarded = head.takeBoolean();
    long term = EntryCodec.takeTerm(head);
    Optional<NodeId> vote = readVote(head);
    Log log = Log.startingAt(ConfigurationCodec.readBase(head));
    for (Entry entry : EntryCodec.readAll(in)) {
      if (entry.first() != log.lastIndex() + 1) {
        throw new MalformedBytesException(
            "an entry at %d after %d".formatted(entry.first(), log.lastIndex()));
      }
      log = log.append(entry);
    }
    return new DurableState(created, discarded, term, vote, log, exposed);
  }

  private static void writeCreated(DurableChange.Created created, ByteWriter out) {
    out.putNodeId(created.self());
    BootstrapCodec.writeInitialVoters(created.initialVoters(), out);
    out.putBoolean(created.initialVoter());
  }

  private static DurableChange.Created readCreated(ByteReader in) {
    NodeId self = in.takeNodeId();
    ShardBootstrap.InitialVoters initialVoters = BootstrapCodec.readInitialVoters(in);
    return new DurableChange.Created(self, initialVoters, in.takeBoolean());
  }

  private static void writeTerm(long term, Optional<NodeId> vote, ByteWriter out) {
    out.putVarint(term);
    out.putOptional(vote, out::putNodeId);
  }

  private static Optional<NodeId> readVote(ByteReader in) {
    return in.takeOptional(in::takeNodeId);
  }
}
