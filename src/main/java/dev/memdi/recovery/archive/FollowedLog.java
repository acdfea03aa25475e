package dev.memdi.recovery.archive;

import dev.memdi.api.Burst;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What an archiver remembers of the entries that it has received from one shard. */
final class FollowedLog {
  /** A point is checked soon after it was taken, so older terms are of no use. */
  private static final int MAX_TERMS = 16;

  private final NavigableMap<Long, Long> terms = new TreeMap<>(); // by their first known index
  private LogPosition end;
  private long lastWrite;

  /** Starts at a position. The entry there counts as a write, since nothing is known of it. */
  FollowedLog(LogPosition start) {
    end = start;
    lastWrite = start.index();
    terms.put(start.index(), start.term());
  }

  LogPosition end() {
    return end;
  }

  /** The end of the last entry that may have changed a key. */
  long lastWrite() {
    return lastWrite;
  }

  void append(List<Entry> entries, ArchiveRules rules) {
    for (Entry entry : entries) {
      if (entry.term() != end.term()) {
        terms.put(entry.first(), entry.term());
      }
      end = end.after(entry);
    }
    while (terms.size() > MAX_TERMS) {
      terms.pollFirstEntry();
    }
    entries.reversed().stream()
        .filter(entry -> mayChangeKeys(entry, rules))
        .findFirst()
        .ifPresent(entry -> lastWrite = entry.last());
  }

  /** Whether a position up to the end belongs to this history. */
  boolean includes(LogPosition position) {
    var term = terms.floorEntry(position.index());
    return position.lineage() == end.lineage()
        && term != null
        && term.getValue() == position.term();
  }

  /** A point writes entries itself, and these must not call for the next point. */
  private static boolean mayChangeKeys(Entry entry, ArchiveRules rules) {
    return entry.payload() instanceof Payload.Commands commands
        && commands.bursts().stream().anyMatch(burst -> mayChangeKeys(burst, rules));
  }

  private static boolean mayChangeKeys(Burst burst, ArchiveRules rules) {
    try {
      for (BurstDecoder all = new BurstDecoder(burst); all.hasNext(); ) {
        if (mayChangeKeys(all.next(), rules)) {
          return true;
        }
      }
      return false;
    } catch (MalformedBytesException e) {
      return true; // a command of a later release, which is archived all the same
    }
  }

  private static boolean mayChangeKeys(LoggedCommand command, ArchiveRules rules) {
    if (command instanceof LoggedCommand.Client client
        && client.write() instanceof Operation.Coordination coordination) {
      // Loads precede every base. A retirement is an effect, so it calls for a point.
      return !ReshardingCodec.isMessage(coordination.message())
          && TransactionCodec.readMessage(coordination.message())
              .ownEffects()
              .filter(effects ->
                  rules.retirementNeedsPoint() || ShardEffects.read(effects).successor().isEmpty())
              .isPresent();
    }
    return !(command instanceof LoggedCommand.Forget);
  }
}
