package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.store.capacity.KeyspaceUse;
import dev.memdi.store.search.IndexHost;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.PostStop;
import org.jspecify.annotations.Nullable;

/**
 * A store actor run on the test's thread, with a log and a clock that move when the test says so.
 */
final class TestStore {
  final TestInbox<Answers> edge = TestInbox.create("edge");
  final TestInbox<Changes> watcher = TestInbox.create("watcher");

  /** The store's proposals, in order. */
  final List<LoggedCommand> proposed = new ArrayList<>();

  final List<String> heard = new ArrayList<>();
  final PublishedTable publishedTable = new PublishedTable();
  private final BehaviorTestKit<Store.Command> kit;
  private final Map<Object, Timer> timers = new LinkedHashMap<>();
  private final Map<String, BehaviorTestKit<?>> indexers = new LinkedHashMap<>();
  private final List<Burst> proposals = new ArrayList<>();
  private long nanos = -5_000_000_000L; // a clock's origin means nothing
  private long lastIndex;
  private long sequence;
  private long keys;
  private boolean holdsLongRuns;
  private @Nullable BehaviorTestKit<?> scanner;

  private record Timer(long at, Runnable send) {}

  TestStore() {
    this(StoreRules.SOUND, StoreBounds.DEFAULT);
  }

  TestStore(StoreRules rules, StoreBounds settings) {
    this(rules, settings, Optional.empty());
  }

  TestStore(StoreRules rules, StoreBounds settings, Optional<ReplicaStores> engine) {
    this(rules, settings, engine, KeyspaceUse.unlimited(), new DirectDelivery());
  }

  TestStore(
      StoreRules rules,
      StoreBounds settings,
      Optional<ReplicaStores> engine,
      KeyspaceUse use,
      AnswerDelivery delivery) {
    this(rules, settings, engine, use, delivery, IndexHosts::unused);
  }

  TestStore(
      StoreRules rules,
      StoreBounds settings,
      Optional<ReplicaStores> engine,
      KeyspaceUse use,
      AnswerDelivery delivery,
      Function<Clock, IndexHost> indexHost) {
    this(rules, settings, engine, use, delivery, indexHost, Optional.empty());
  }

  /** A store on the node of that session. */
  TestStore(Store.LocalSession session) {
    this(
        StoreRules.SOUND,
        StoreBounds.DEFAULT,
        Optional.empty(),
        KeyspaceUse.unlimited(),
        new DirectDelivery(),
        IndexHosts::unused,
        Optional.of(session));
  }

  private TestStore(
      StoreRules rules,
      StoreBounds settings,
      Optional<ReplicaStores> engine,
      KeyspaceUse use,
      AnswerDelivery delivery,
      Function<Clock, IndexHost> indexHost,
      Optional<Store.LocalSession> session) {
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return nanos;
          }

          @Override
          public long epochMillis() {
            throw new UnsupportedOperationException("a store has no use for the wall clock");
          }
        };
    StoreListener listener =
        new StoreListener() {
          @Override
          public void applied(long firstIndex, long lastIndex, StateMachine state) {
            heard.add("applied " + firstIndex + " to " + lastIndex);
            keys = state.keys();
          }

          @Override
          public void installed(StateMachine state) {
            heard.add("installed " + state.appliedIndex());
            keys = state.keys();
          }
        };
    kit =
        BehaviorTestKit.create(
            Store.create(
                TestShard.SHARD,
                clock,
                rules,
                settings,
                engine,
                this::propose,
                delivery,
                session,
                publishedTable,
                indexHost.apply(clock),
                use.listener(TestShard.SHARD),
                listener));
  }

  private void propose(Burst burst) {
    proposals.add(burst);
    new BurstDecoder(burst).forEachRemaining(proposed::add);
  }

  /** Makes it the leader, with a shard time that is this now. */
  TestStore lead(long shardTime) {
    tell(new Store.Lead(shardTime - nanos / 1_000_000));
    return this;
  }

  void tell(Store.Command command) {
    kit.run(command);
    noteTimers();
    if (!holdsLongRuns) {
      endLongRuns();
    }
  }

  /** From now on, a long run waits for {@link #endLongRuns}. */
  TestStore holdLongRuns() {
    holdsLongRuns = true;
    return this;
  }

  void endLongRuns() {
    while (publishedTable.isBusy()) {
      kit.childTestKit(kit.<Runnable>childInbox("long-runs").getRef()).runOne();
      if (!kit.selfInbox().hasMessages()) {
        return; // it was abandoned
      }
      do {
        kit.runOne(); // the run may have sent other messages before its end
      } while (publishedTable.isBusy() && !kit.childInbox("long-runs").hasMessages());
      noteTimers();
    }
  }

  /** Runs the scans that have left the store, and delivers their pages. */
  void endScans() {
    index(0);
    while (scanner != null && scanner.selfInbox().hasMessages()) {
      scanner.runOne();
    }
    index(0);
  }

  /** Lets time go by; timers that come due on the way ring. */
  void pass(long millis) {
    long end = nanos + millis * 1_000_000;
    while (true) {
      Optional<Map.Entry<Object, Timer>> next =
          timers.entrySet().stream()
              .filter(entry -> entry.getValue().at <= end)
              .min((one, other) -> Long.compare(one.getValue().at, other.getValue().at));
      if (next.isEmpty()) {
        nanos = end;
        return;
      }
      Timer timer = timers.remove(next.get().getKey());
      nanos = Math.max(nanos, timer.at);
      timer.send.run();
      while (kit.selfInbox().hasMessages()) {
        kit.runOne();
      }
      noteTimers();
    }
  }

  /** Lets each indexer work for at most that many slices. */
  void index(int slices) {
    for (BehaviorTestKit<?> indexer : indexers.values()) {
      for (int i = 0; i < slices && indexer.selfInbox().hasMessages(); i++) {
        indexer.runOne();
      }
    }
    while (kit.selfInbox().hasMessages()) {
      kit.runOne();
    }
    noteTimers();
  }

  long keys() {
    return keys;
  }

  int timers() {
    return timers.size();
  }

  private void noteTimers() {
    for (Effect effect : kit.getAllEffects()) {
      switch (effect) {
        case Effect.TimerScheduled<?> scheduled -> {
          long at = nanos + scheduled.duration().toNanos();
          timers.put(scheduled.key(), new Timer(at, () -> scheduled.send().apply()));
        }
        case Effect.Spawned<?> child when child.childName().startsWith("indexer") ->
            indexers.put(child.childName(), kit.childTestKit(child.ref()));
        case Effect.Spawned<?> child when child.childName().equals("long-scans") ->
            scanner = kit.childTestKit(child.ref());
        case Effect.Stopped child ->
            Objects.requireNonNull(indexers.remove(child.childName())).signal(PostStop.instance());
        case Effect.TimerCancelled cancelled -> timers.remove(cancelled.key());
        default -> {}
      }
    }
  }

  /** The next entry of the log, of one write that the edge waits for. */
  CommittedEntry entry(long stamp, Operation.Write write) {
    sequence++;
    return entry(
        stamp, List.of(TestShard.burst(1, sequence, sequence, write)), List.of(edge.getRef()));
  }

  CommittedEntry entry(long stamp, List<Burst> bursts, List<ActorRef<Answers>> requesters) {
    CommittedEntry entry =
        new CommittedEntry(
            lastIndex + 1, stamp, bursts, requesters.stream().map(Optional::of).toList());
    lastIndex = entry.lastIndex();
    return entry;
  }

  /** Commits and applies one write. */
  void apply(long stamp, Operation.Write write) {
    tell(new Store.Apply(List.of(entry(stamp, write))));
  }

  /** Commits and applies what the store proposed. */
  void commitProposals(long stamp) {
    List<Burst> bursts = List.copyOf(proposals);
    proposals.clear();
    tell(new Store.Apply(List.of(entry(stamp, bursts, List.of()))));
  }

  void read(long withSequence, Operation.Read read, long shardTime) {
    read(new NumberedRead(withSequence, read), shardTime);
  }

  void read(NumberedRead read, long shardTime) {
    tell(new Store.Read(edge.getRef(), List.of(read), shardTime, nanos));
  }

  void readLocal(long withSequence, Operation.Read read, long shardTime, Duration staleness) {
    List<NumberedRead> reads = List.of(new NumberedRead(withSequence, read));
    tell(new Store.ReadLocal(edge.getRef(), reads, shardTime, staleness, nanos));
  }

  void watch(String prefix, long from) {
    tell(
        new Store.ReadChanges(
            TestShard.bytes(prefix), from, ChangeDetail.VALUES, watcher.getRef()));
  }

  /** The edge's answers since the last call, as text: "sequence result". */
  List<String> answers() {
    return answers(edge);
  }

  static List<String> answers(TestInbox<Answers> inbox) {
    return inbox.getAllReceived().stream()
        .flatMap(answers -> answers.answers().stream())
        .map(answer -> answer.sequence() + " " + text(answer.outcome()))
        .toList();
  }

  private static String text(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done(Result.Found found, _) -> found.value().utf8();
      case Outcome.Done(Result result, _) -> result.getClass().getSimpleName();
      case Outcome.Refused(var refusal) -> refusal.getClass().getSimpleName();
      case Outcome.Unknown _ -> "unknown";
    };
  }

  <T> T ask(Function<ActorRef<T>, Store.Command> question) {
    TestInbox<T> inbox = TestInbox.create();
    tell(question.apply(inbox.getRef()));
    return inbox.receiveMessage();
  }
}
