package dev.memdi.store.waiting;

import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.store.history.HistoryRecord;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Long polls for single keys. A change costs one lookup, however many keys are waited for. A poll
 * is answered once, with an event without a value, and never if nothing happens. Nodes repeat their
 * polls every few seconds, since any message may be lost.
 */
public final class WaitedKeys {
  /** The recent changes of a shard. */
  public interface Source {
    long appliedIndex();

    /** If so, all polls are answered, so that their commands meet the refusal. */
    boolean refusesClients();

    /** Whether all changes from that revision on are known. */
    boolean hasChanges(long from);

    void visitChanges(long from, Consumer<HistoryRecord> visitor);
  }

  private record Poll(long from, long renewedNanos) {}

  private static final long FORGOTTEN_AFTER = Duration.ofSeconds(30).toNanos();

  /** Beyond this, polls are not kept. They find their change in the history when retried. */
  private static final long MAX_BYTES = 64 << 20;

  private static final int POLL_BYTES = 256;

  private final int shard;
  private final Source source;
  private final boolean looksBack; // false only for a planted bug
  private final Map<Key, Map<ActorRef<Changes>, Poll>> polls = new LinkedHashMap<>();
  private long bytes;
  private long reviewed;
  private long sweptNanos;

  public WaitedKeys(int shard, Source source, boolean looksBack) {
    this.shard = shard;
    this.source = source;
    this.looksBack = looksBack;
  }

  /** Answers for each key as soon as it has a useful change from its revision on, or a gap. */
  public void ask(Map<Key, Long> keys, ActorRef<Changes> replyTo, long nowNanos) {
    review(nowNanos);
    Map<Key, Long> fresh = new LinkedHashMap<>();
    keys.forEach((key, from) -> {
      Poll known = polls.getOrDefault(key, Map.of()).get(replyTo);
      if (known != null && known.from() <= from) {
        keep(key, replyTo, new Poll(known.from(), nowNanos));
      } else if (source.hasChanges(from) && !(source.refusesClients() && from <= reviewed)) {
        fresh.put(key, from);
      } else {
        tell(replyTo, key, source.appliedIndex());
      }
    });
    if (!fresh.isEmpty() && looksBack) {
      source.visitChanges(
          Collections.min(fresh.values()),
          change -> {
            Key key = change.key();
            if (change.revision() >= fresh.getOrDefault(key, Long.MAX_VALUE)
                && helps(change.causes())) {
              fresh.remove(key);
              tell(replyTo, key, source.appliedIndex()); // so no later change is told again
            }
          });
    }
    fresh.forEach((key, from) -> keep(key, replyTo, new Poll(from, nowNanos)));
  }

  private void keep(Key key, ActorRef<Changes> replyTo, Poll poll) {
    if ((bytes < MAX_BYTES || polls.containsKey(key))
        && polls.computeIfAbsent(key, _ -> new LinkedHashMap<>(2)).put(replyTo, poll) == null) {
      bytes += weight(key);
    }
  }

  /** Answers the polls whose keys have changed since the last call. */
  public void review(long nowNanos) {
    long from = reviewed + 1;
    reviewed = source.appliedIndex();
    if (polls.isEmpty()) {
      sweptNanos = nowNanos;
      return;
    }
    if (source.hasChanges(from) && !(source.refusesClients() && from <= reviewed)) {
      source.visitChanges(
          from,
          change -> {
            if (helps(change.causes())) {
              wake(change.key(), change.revision());
            }
          });
    } else {
      List.copyOf(polls.keySet()).forEach(key -> wake(key, reviewed));
    }
    if (nowNanos - sweptNanos > FORGOTTEN_AFTER) {
      sweptNanos = nowNanos;
      polls.forEach((key, ofKey) -> {
        int before = ofKey.size();
        ofKey.values().removeIf(poll -> nowNanos - poll.renewedNanos() > FORGOTTEN_AFTER);
        bytes -= (before - ofKey.size()) * weight(key);
      });
      polls.values().removeIf(Map::isEmpty);
    }
  }

  private void wake(Key key, long revision) {
    Map<ActorRef<Changes>, Poll> ofKey = polls.remove(key);
    if (ofKey != null) {
      bytes -= ofKey.size() * weight(key);
      ofKey.keySet().forEach(replyTo -> tell(replyTo, key, revision));
    }
  }

  private void tell(ActorRef<Changes> replyTo, Key key, long revision) {
    var event = new Changes.Event(key, new Revision(revision), Optional.empty(), List.of());
    replyTo.tell(new Changes(shard, revision, revision + 1, false, List.of(event)));
  }

  private static long weight(Key key) {
    return POLL_BYTES + (long) key.bytes().length();
  }

  /** Whether a command that has found nothing may have another result after this change. */
  private static boolean helps(List<Cause> causes) {
    boolean taken = false; // the deletion that follows the last pop is no news
    for (int i = 0; i < causes.size(); i++) {
      switch (causes.get(i)) {
        case LPOP, RPOP, LREM, LTRIM, ZPOPMIN, ZPOPMAX, ZREM -> taken = true;
        case XGROUP_PROGRESS, XGROUP_CREATECONSUMER, XDEL, XTRIM, EXPIRE, PERSIST -> {}
        default -> {
          if (!taken || causes.get(i) != Cause.DELETE) {
            return true;
          }
        }
      }
    }
    return causes.isEmpty();
  }
}
