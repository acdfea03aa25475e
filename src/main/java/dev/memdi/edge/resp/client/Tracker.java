package dev.memdi.edge.resp.client;

import dev.memdi.access.Grants;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.ReportDetailCodec;
import dev.memdi.command.ScriptReport;
import dev.memdi.command.ScriptReport.Detail;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.edge.resp.client.OwnWrites.Write;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The tracking of one client. A key is registered when its reply is made. If a change of it was
 * reported since its batch began, the reply may be older, so an invalidation follows it at once.
 * Public methods run on the connection's thread; the others need the lock of the table.
 */
public final class Tracker {
  /** The options in the order of {@code CLIENT TRACKINGINFO}. */
  public enum Option {
    BCAST,
    OPTIN,
    OPTOUT,
    NOLOOP
  }

  private static final Bytes CHANNEL = Bytes.utf8("__redis__:invalidate");

  /** Unsent names beyond this are replaced by one invalidation of all keys. */
  private static final int MAX_BROADCAST_BYTES = 4 << 20;

  /** The memory of an unsent name, whose bytes all trackers share. */
  private static final int UNSENT_BYTES = 56;

  private static final int PAID_AT_ONCE = 2048;

  /** The memory of a prefix beside its bytes. */
  private static final int PREFIX_BYTES = 128;

  final TrackingTable table;
  final Map<Bytes, Long> keys = new HashMap<>(); // with the revision that the first read saw

  private final Client client;
  private final Redirects redirects;
  private final OwnWrites own = new OwnWrites();
  private final NavigableSet<Bytes> prefixes = new TreeSet<>();
  private Map<Bytes, Write> unsent = new LinkedHashMap<>();
  private long prefixBytes;
  private long unsentBytes;
  private long paidBytes; // for unsent broadcasts
  private boolean sendsAll; // the null that invalidates all keys is unsent
  private boolean flushed; // that null stands for a flush
  private int unsentTicks;
  private Grants grants;
  private Set<Option> options = Set.of();
  private volatile Optional<Redirects.Target> redirect = Optional.empty();
  private volatile boolean broken;
  private boolean caching; // CLIENT CACHING applies to the next command
  private boolean busy; // replies are outstanding
  private boolean awaitsChanges; // before the next batch
  private boolean hasWaited;
  private long batchBegan; // the table's clock at the first of their commands

  Tracker(Client client, Redirects redirects, TrackingTable table) {
    this.client = client;
    this.redirects = redirects;
    this.table = table;
    this.grants = client.node().user().grants();
  }

  /** Sets the options and adds prefixes. The stage completes when changes are being watched. */
  public CompletionStage<Void> configure(
      Set<Option> chosen, Optional<Redirects.Target> target, List<Bytes> more) {
    synchronized (table) {
      options = chosen;
      redirect = target;
      broken = false;
      if (has(Option.BCAST)) {
        for (Bytes prefix : more.isEmpty() ? List.of(Bytes.EMPTY) : more) {
          prefixBytes += prefixes.add(prefix) ? PREFIX_BYTES + prefix.length() : 0;
        }
        table.broadcasts.add(this);
      }
    }
    return table.begun;
  }

  /** Returns whether it was the last tracker of its table. */
  boolean leave() {
    synchronized (table) {
      List.copyOf(keys.keySet()).forEach(name -> table.remove(name, this));
      clearUnsent();
      sendsAll = false;
      table.broadcasts.remove(this);
      return table.trackers.remove(this) && table.trackers.isEmpty();
    }
  }

  public boolean has(Option option) {
    return options.contains(option);
  }

  /** The ID of the connection that gets the invalidations; 0 for the client's own. */
  public long redirect() {
    return redirect.map(Redirects.Target::id).orElse(0L);
  }

  public boolean isBroken() {
    return broken;
  }

  long prefixBytes() {
    return prefixBytes;
  }

  public NavigableSet<Bytes> prefixes() {
    return Collections.unmodifiableNavigableSet(prefixes);
  }

  public boolean isCaching() {
    return caching;
  }

  public void setCaching() {
    caching = true;
  }

  /** Returns the plan of a command, which also registers the keys that it reads. */
  public Plan track(Plan plan, String command, boolean readOnly, boolean mayBlock) {
    boolean wanted = has(Option.OPTIN) ? caching : !(has(Option.OPTOUT) && caching);
    caching &= client.transaction().isPresent() || command.startsWith("client|");
    // direct reads see a shard as it was at the first read of their batch
    long since = busy ? batchBegan : table.clock();
    batchBegan = since;
    busy = true;
    if (!(plan instanceof Plan.Keyed keyed) || keyed.steps().isEmpty()) {
      return plan;
    }
    if (keyed.steps().getFirst() instanceof Step.Script script) {
      return ScriptCommand.runs(script) ? trackScript(keyed, script, wanted, since) : plan;
    }
    if (!readOnly) {
      return trackWrite(!mayBlock && has(Option.NOLOOP) ? own.note(keyed, client) : keyed);
    }
    if (!wanted) {
      return plan;
    }
    return new Plan.Keyed(
        keyed.steps(),
        answers -> {
          for (int i = 0; i < answers.size(); i++) {
            long seen = answers.seenRevision(i);
            keyed.steps().get(i).keys().forEach(key -> read(key, since, seen));
          }
          return keyed.reply().apply(answers);
        });
  }

  /** A cache must not serve the old value after the reply, so this does not wait for the feed. */
  private Plan trackWrite(Plan.Keyed plan) {
    return new Plan.Keyed(
        plan.steps(),
        answers -> {
          for (int i = 0; i < answers.size(); i++) {
            if (answers.refusal(i).isEmpty()
                && !(answers.outcome(i) instanceof Outcome.Done(Result.Deleted it, _)
                    && !it.existed())) {
              forEachWritten(plan.steps().get(i), name -> table.written(name, this));
            }
          }
          return plan.reply().apply(answers);
        });
  }

  private static void forEachWritten(Step step, Consumer<Bytes> action) {
    KeyUses.find(
        step,
        (key, use) -> {
          if (use == KeyUses.Use.WRITE) {
            action.accept(Database.name(key));
          }
          return null;
        });
  }

  private Plan trackScript(Plan.Keyed plan, Step.Script script, boolean wanted, long since) {
    return Plan.one(
        ReportDetailCodec.request(Detail.CHANGES, script),
        answers -> {
          ScriptReport report = ScriptReport.of(answers.result(0));
          for (ScriptReport.Change change : report.changes()) {
            table.written(Database.name(change.key()), this);
            if (has(Option.NOLOOP)) {
              own.add(change.key(), new Write(change.revision(), change.causes()));
            }
          }
          boolean lacksReads = wanted && report.reads().isEmpty();
          if (lacksReads || report.mayLackChanges()) {
            synchronized (table) {
              invalidateAll(lacksReads);
            }
          }
          if (wanted) {
            report.reads().orElse(List.of()).forEach(key -> read(key, since, 0));
          }
          return plan.reply().apply(answers);
        });
  }

  private void read(Key key, long since, long seen) {
    Bytes name = Database.name(key);
    synchronized (table) {
      if (client.tracker() == this
          && client.router().checks().reads(key)
          && (!has(Option.BCAST) || prefixOf(name) != null)) {
        if (table.hasChanged(name, since, seen)) {
          invalidate(name, Write.UNKNOWN);
        } else if (!has(Option.BCAST)) {
          table.add(name, this, seen);
        }
      }
    }
  }

  /** Prefixes do not overlap, except for the empty one. */
  private @Nullable Bytes prefixOf(Bytes name) {
    Bytes nearest = prefixes.contains(Bytes.EMPTY) ? Bytes.EMPTY : prefixes.floor(name);
    return nearest != null && name.startsWith(nearest) ? nearest : null;
  }

  /** A replica may report a change after a read at the leader has seen it. */
  void changed(Bytes name, Write write) {
    if (write.revision().index() > keys.getOrDefault(name, 0L)) {
      invalidate(name, write);
    }
  }

  void broadcast(Bytes name, Write write) {
    if (!sendsAll && prefixOf(name) != null && client.router().checks().reads(new Key(name))) {
      invalidate(name, write);
      unsentBytes += 128 + name.length();
      sendsAll = unsentBytes > MAX_BROADCAST_BYTES;
      if ((long) UNSENT_BYTES * unsent.size() > paidBytes + PAID_AT_ONCE) {
        paidBytes += PAID_AT_ONCE;
        table.pay(PAID_AT_ONCE);
      }
    }
  }

  private void clearUnsent() {
    unsent = new LinkedHashMap<>();
    unsentBytes = 0;
    if (paidBytes > 0) {
      table.pay(-paidBytes);
      paidBytes = 0;
    }
  }

  void invalidate(Bytes name, Write write) {
    sendSoon();
    unsent.merge(name, write, (_, _) -> Write.UNKNOWN);
  }

  void drop(Bytes name) {
    table.remove(name, this);
    invalidate(name, Write.UNKNOWN);
  }

  void invalidateAll(boolean withNull) {
    List.copyOf(keys.keySet()).forEach(this::drop);
    if (withNull || has(Option.BCAST)) {
      sendSoon();
      sendsAll = true;
    }
  }

  void flushed() {
    invalidateAll(true);
    flushed = true;
  }

  private boolean hasUnsent() {
    return sendsAll || !unsent.isEmpty();
  }

  private void sendSoon() {
    if (!hasUnsent()) {
      client.push(out -> send(out, !busy));
    }
  }

  /** A command that waits must not hold back invalidations. But EXEC has replies made early. */
  void tick() {
    Grants now = client.node().user().grants();
    if (!now.list().equals(grants.list())) {
      grants = now;
      invalidateAll(false);
    }
    if (hasUnsent() && ++unsentTicks > 1) {
      client.push(out -> send(out, !busy || !client.stats().command().equals("exec")));
    }
  }

  /**
   * Whether the next batch may start. As in Redis, its replies follow the invalidations of the
   * changes that this node has applied. If not, {@code whenReported} runs once on any thread, and
   * must lead to {@link #afterBatch}.
   */
  public boolean admitsBatch(Runnable whenReported) {
    if (hasWaited) { // only once, or constant writes would starve the client
      hasWaited = awaitsChanges;
      return !hasWaited;
    }
    synchronized (table) {
      if (!hasUnsent() && table.isCurrent()) {
        return true;
      }
      awaitsChanges = true;
      hasWaited = true;
      table.whenCurrent(whenReported);
      return false;
    }
  }

  /** A batch or the wait before it has ended. Returns the invalidations to send now, if any. */
  public @Nullable Reply afterBatch() {
    busy = false;
    awaitsChanges = false;
    synchronized (table) {
      return hasUnsent() ? out -> send(out, true) : null;
    }
  }

  private void send(ReplyWriter out, boolean due) {
    List<ReplyValue> messages = due ? take() : List.of();
    Redirects.Target target = redirect.orElse(null);
    if (target == null) {
      write(messages, client, false, out);
    } else if (!messages.isEmpty() && !redirects.send(client, target, messages)) {
      reportBroken(target.id(), out);
    }
  }

  /** Another node no longer has the target with that ID. Thread-safe. */
  void lost(long target) {
    client.push(out -> reportBroken(target, out));
  }

  private void reportBroken(long target, ReplyWriter out) {
    if (target == redirect()) {
      broken = true;
      if (client.version() == 3) {
        out.push(2);
        out.bulk(Bytes.utf8("tracking-redir-broken"));
        out.integer(target);
      }
    }
  }

  /** The content of the unsent messages: one for each key, or with BCAST for each prefix. */
  private List<ReplyValue> take() {
    synchronized (table) {
      Map<@Nullable Bytes, List<ReplyValue>> groups = new LinkedHashMap<>();
      unsent.forEach((name, write) -> {
        if (!has(Option.NOLOOP) || !own.remove(name, write)) {
          table.remove(name, this);
          groups
              .computeIfAbsent(has(Option.BCAST) ? prefixOf(name) : name, _ -> new ArrayList<>())
              .add(ReplyValue.bulk(name));
        }
      });
      List<ReplyValue> messages = new ArrayList<>(sendsAll ? List.of(ReplyValue.NULL) : List.of());
      if (!flushed || client.stats().library().startsWith("Lettuce")) { // it ignores the null
        groups.values().forEach(names -> messages.add(ReplyValue.array(names)));
      }
      clearUnsent();
      flushed = false;
      unsentTicks = 0;
      sendsAll = false;
      return messages;
    }
  }

  /** In version 2 of the protocol, invalidations can only come {@code asMessages}. */
  static void write(List<ReplyValue> messages, Client to, boolean asMessages, ReplyWriter out) {
    boolean pushes = to.version() == 3;
    if (pushes || asMessages) {
      for (ReplyValue names : messages) {
        out.push(pushes ? 2 : 3);
        out.bulk(Bytes.utf8(pushes ? "invalidate" : "message"));
        if (!pushes) {
          out.bulk(CHANNEL);
        }
        out.value(names);
      }
    }
  }
}
