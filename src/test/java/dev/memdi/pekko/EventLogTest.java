package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.Streams;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two incarnations of an entity write at once, while requests and replies get lost or come late.
 * One seed gives one schedule.
 */
@Tag("cluster")
@SharesClusters
class EventLogTest {
  private static final String RECOVERS =
      "an entity recovers each acknowledged event once, in order";
  private static final String WHOLE = "an atomic write is stored whole or not at all";
  private static final String TAGS = "a tag's reader gets each event once";

  enum Bug {
    NONE,
    NO_CONDITION,
    UNKNOWN_IS_REJECTION,
    STALE_RECOVERY,
    SEPARATE_WRITES,
    TAG_AFTER_EVENT
  }

  @Test
  void invariantsHoldUnderFaults() {
    for (int i = 0; i < TestProfile.count(2, 50); i++) {
      long seed = TestProfile.firstSeed() + i;
      assertThat(new Run(Bug.NONE, seed).violations()).as("seed %d", seed).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "NO_CONDITION | " + RECOVERS,
        "UNKNOWN_IS_REJECTION | " + RECOVERS,
        "STALE_RECOVERY | " + RECOVERS,
        "SEPARATE_WRITES | " + WHOLE,
        "TAG_AFTER_EVENT | " + TAGS
      })
  void plantedBugIsCaught(Bug bug, String invariant) {
    assertThat(
            IntStream.range(0, 20)
                .anyMatch(it -> new Run(bug, it).violations().contains(invariant)))
        .isTrue();
  }

  @Test
  void writesThatShareAScriptFailOneByOne() {
    Run run = new Run(Bug.NONE, -1);
    List<Runnable> requests = new ArrayList<>();
    EventLog log = new EventLog(run, run.keys, requests::add);
    await(run.log.append("stale", List.of(event(1, "old", "t"))));
    await(run.call("SET", run.keys.events("text"), "x"));
    await(run.call("SET", run.keys.tag("text"), "x"));

    var first = log.append("a", List.of(event(1, "a1", "t"), event(2, "a2", "t")));
    var stale = log.append("stale", List.of(event(1, "s1", "t"), event(2, "s2", "t")));
    var wrongKey = log.append("text", List.of(event(1, "x1", "t")));
    var wrongTag = log.append("c", List.of(event(1, "c1", "text")));
    var last = log.append("b", List.of(event(1, "b1", "t")));
    assertThat(requests).as("one request for each tag").hasSize(2).allSatisfy(Runnable::run);

    await(first);
    await(last);
    assertThatThrownBy(() -> await(stale)).hasMessageContaining("another incarnation");
    assertThatThrownBy(() -> await(wrongKey)).hasMessageContaining("WRONGTYPE");
    assertThatThrownBy(() -> await(wrongTag)).hasMessageContaining("WRONGTYPE");
    assertThat(run.read(run.keys.tag("t"))).containsExactly("old", "a1", "a2", "b1");
    assertThat(run.read(run.keys.events("stale"))).containsExactly("old");
    assertThat(run.read(run.keys.events("c"))).isEmpty();
    assertThat(await(run.call("XLEN", run.keys.persistenceIds()))).isEqualTo(ReplyValue.integer(3));
  }

  private static EventLog.Event event(long number, String text, String tag) {
    return new EventLog.Event(number, Bytes.utf8(text), List.of(tag));
  }

  /** The client can't tell that a command is a read, so it doubts the refusal of its retry. */
  @Test
  void newEntityRecoversDuringAFailover() {
    var doubted =
        new IllegalStateException(
            "a node failed while it executed this, and then: the command failed: ERR no such key");
    EventLog log = new EventLog(_ -> CompletableFuture.failedStage(doubted), new KeyNames(""));

    assertThat(await(log.highest(Bytes.utf8("new")))).isZero();
  }

  private static final class Run implements StoreCommands {
    private final KeyValues store = SharedClusters.oneNode().keyValues(0);
    private final Bug bug;
    private final Random random;
    private final KeyNames keys;
    private final EventLog log;
    private final List<List<Bytes>> late = new ArrayList<>();
    private final Set<String> violations = new TreeSet<>();

    /** What each incarnation takes for its history; null if it must recover. */
    private final List<List<String>> incarnations = new ArrayList<>();

    private final List<List<String>> acknowledged = new ArrayList<>();
    private final List<List<String>> writes = new ArrayList<>();
    private List<String> earlierRead = List.of();
    private boolean faulty;
    private int rejected; // sequence numbers that no event has got

    Run(Bug bug, long seed) {
      this.bug = bug;
      this.random = new Random(seed);
      this.keys = new KeyNames(bug + "/" + seed + "/");
      this.log = new EventLog(this, keys);
      incarnations.add(null);
      incarnations.add(null);
    }

    @Override
    public CompletionStage<ReplyValue> run(List<Bytes> command) {
      int fault = faulty ? random.nextInt(10) : 9;
      if (fault == 0) {
        late.add(command);
      } else if (fault > 1) {
        ReplyValue reply = execute(command);
        if (fault > 2) {
          return reply instanceof ReplyValue.Failure(String line)
              ? CompletableFuture.failedStage(new CommandFailedException(line))
              : CompletableFuture.completedStage(reply);
        }
      }
      return CompletableFuture.failedStage(new IllegalArgumentException("unknown outcome"));
    }

    private ReplyValue execute(List<Bytes> command) {
      List<Bytes> sent = bug == Bug.NO_CONDITION ? withoutCondition(command) : command;
      return await(store.call(sent).exceptionally(e -> new ReplyValue.Failure(e.getMessage())));
    }

    private static List<Bytes> withoutCondition(List<Bytes> command) {
      return command.stream()
          .map(Bytes::utf8)
          .map(text -> text.replace("'0-' .. ARGV[i]", "'0-*'").replaceAll("^0-\\d+$", "0-*"))
          .map(Bytes::utf8)
          .toList();
    }

    Set<String> violations() {
      for (int step = 0; step < 40; step++) {
        int which = random.nextInt(2);
        if (!late.isEmpty() && random.nextInt(3) == 0) {
          execute(late.removeFirst());
        } else if (incarnations.get(which) == null) {
          incarnations.set(which, recover());
        } else {
          persist(which);
        }
      }
      List<String> stored = recover();
      List<String> tagged = stored.stream().filter(event -> event.endsWith("t")).toList();
      check(TAGS, read(keys.tag("t")).equals(tagged));
      return violations;
    }

    private List<String> recover() {
      List<String> now = read(keys.events("e"));
      List<String> seen = bug == Bug.STALE_RECOVERY ? earlierRead : now;
      earlierRead = now;
      check(RECOVERS, rejected > 0 || await(log.highest(keys.events("e"))) == now.size());
      for (List<String> history : acknowledged) {
        check(
            RECOVERS,
            seen.size() >= history.size() && seen.subList(0, history.size()).equals(history));
      }
      Set<String> present = new HashSet<>(seen);
      for (List<String> write : writes) {
        check(WHOLE, present.containsAll(write) || write.stream().noneMatch(present::contains));
      }
      return new ArrayList<>(seen);
    }

    private List<String> read(Bytes stream) {
      return await(store.streams().range(new Key(stream), "-", "+", 1000)).stream()
          .map((Streams.Entry entry) -> EventCursor.field(entry, EventLog.EVENT).utf8())
          .toList();
    }

    private void persist(int which) {
      List<String> history = incarnations.get(which);
      List<EventLog.Event> events = new ArrayList<>();
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        List<String> tags = random.nextBoolean() ? List.of("t") : List.of();
        Bytes name = Bytes.utf8(writes.size() + "." + i + String.join("", tags));
        events.add(new EventLog.Event(history.size() + events.size() + 1 + rejected, name, tags));
      }
      writes.add(events.stream().map(event -> event.stored().utf8()).toList());
      faulty = true;
      try {
        append(events);
        history.addAll(writes.getLast());
        acknowledged.add(List.copyOf(history));
      } catch (CompletionException e) {
        if (bug == Bug.UNKNOWN_IS_REJECTION && e.getCause() instanceof IllegalArgumentException) {
          rejected += events.size(); // the entity continues without them
        } else {
          incarnations.set(which, null);
        }
      }
      faulty = false;
    }

    private void append(List<EventLog.Event> events) {
      switch (bug) {
        case SEPARATE_WRITES -> events.forEach(event -> await(log.append("e", List.of(event))));
        case TAG_AFTER_EVENT -> {
          await(
              log.append(
                  "e",
                  events.stream()
                      .map(it -> new EventLog.Event(it.sequenceNr(), it.stored(), List.of()))
                      .toList()));
          events.stream()
              .filter(event -> !event.tags().isEmpty())
              .forEach(
                  it -> await(call("XADD", keys.tag("t"), "0-*", EventLog.EVENT, it.stored())));
        }
        default -> await(log.append("e", events));
      }
    }

    private void check(String invariant, boolean holds) {
      if (!holds) {
        violations.add(invariant);
      }
    }
  }
}
