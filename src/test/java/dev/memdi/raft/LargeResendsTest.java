package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.raft.LargeResends.Route;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.Subject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader's core and one follower. Large entries take a slow link, and all else is instant. */
class LargeResendsTest {
  private static final NodeId FOLLOWER = Subject.ids("b").getFirst();
  private static final long HEARTBEAT_NANOS = 30_000_000;
  private static final int LARGE_BYTES = 400;
  private static final int COUNTED_BYTES = 3 << 20; // for each large message
  private static final int ENTRIES = 20;

  /** A large entry takes that many heartbeats. */
  private static final int DELAY = 10;

  private record Large(Message.Append append, boolean inFragments) {}

  private final Subject leader = Subject.leader("b");
  private final Deque<Large> slowLink = new ArrayDeque<>();
  private final Deque<Message.Append> arrived = new ArrayDeque<>();
  private final LargeResends resends = new LargeResends(8L << 30);
  private long followerHas = leader.core.log().lastIndex();
  private boolean dropsDuplicates = true;
  private int losses;
  private int longestQueue;

  /**
   * An entry may travel five times: itself, three tolerated duplicates, and one in fragments. The
   * leader's window has 800 bytes. Small entries overtake the large ones before them.
   */
  @ParameterizedTest
  @CsvSource({"450, 0", "450, 10", "790, 10", "2000, 0", "2000, 10"})
  void slowLinkCarriesFewDuplicates(int largeBytes, int smallBytes) {
    assertThat(replicate(largeBytes, smallBytes)).isLessThan(5 * ENTRIES * DELAY);
    assertThat(longestQueue).isLessThanOrEqualTo(8);
  }

  @Test
  void lostEntriesAndTheirLostDuplicatesAreSentAgain() {
    losses = 7;
    assertThat(replicate(450, 10)).isLessThan(5 * (ENTRIES + 7) * DELAY);
  }

  @Test
  void plantedBugThatSendsEachDuplicateCongestsTheLink() {
    dropsDuplicates = false;
    assertThat(replicate(2000, 0)).isGreaterThan(10 * ENTRIES * DELAY);
    assertThat(longestQueue).isGreaterThan(ENTRIES);
  }

  @Test
  void chunksAreResentWholeAtFirstThenInFragmentsAndThenNoMore() {
    assertThat(sendChunks(false)).containsExactly(Route.USUAL, Route.USUAL, Route.USUAL);
    assertThat(sendChunks(false)).containsExactly(Route.USUAL, Route.USUAL, Route.USUAL);
    assertThat(sendChunks(false)).containsExactly(Route.FRAGMENTS, Route.USUAL, Route.USUAL);
    assertThat(sendChunks(true)).containsExactly(Route.DROPPED, Route.DROPPED, Route.DROPPED);
  }

  @Test
  void smallHeapToleratesNoDuplicateOfAMegabyte() {
    LargeResends small = new LargeResends(256 << 20);
    var chunk = new Message.SnapshotChunk(1, leader.core.log().base(), 0, 1, Bytes.EMPTY, 0, 0);
    assertThat(small.route(FOLLOWER, chunk, 1_000_000, false)).isEqualTo(Route.USUAL);
    assertThat(small.route(FOLLOWER, chunk, 1_000_000, false)).isEqualTo(Route.FRAGMENTS);
  }

  private List<Route> sendChunks(boolean inFlight) {
    return Stream.of(0, 1, 2)
        .map(it -> new Message.SnapshotChunk(1, leader.core.log().base(), it, 3, Bytes.EMPTY, 0, 0))
        .map(chunk -> resends.route(FOLLOWER, chunk, COUNTED_BYTES, inFlight))
        .toList();
  }

  /** Returns the heartbeats until all entries are committed, or a large number. */
  private int replicate(int largeBytes, int smallBytes) {
    for (int i = 0; i < ENTRIES; i++) {
      send(leader.propose("x".repeat(largeBytes)));
      if (smallBytes > 0) {
        send(leader.propose("x".repeat(smallBytes)));
      }
    }
    leader.persisted();
    int heartbeats = 0;
    while (leader.core.commit() < leader.core.log().lastIndex() && ++heartbeats < 5000) {
      leader.now += HEARTBEAT_NANOS;
      if (heartbeats % DELAY == 0 && !slowLink.isEmpty()) {
        Message.Append next = slowLink.remove().append;
        if (losses-- <= 0) {
          arrived.add(next);
        }
      }
      if (hasFragmentsInFlight()) {
        send(leader.tell(new Input.InTransit(FOLLOWER)));
      }
      send(leader.tell(new Input.Heartbeat()));
      while (!arrived.isEmpty()) {
        send(leader.hear("b", answer(arrived.remove())));
      }
      longestQueue = Math.max(longestQueue, slowLink.size());
    }
    return heartbeats;
  }

  private void send(StepResult step) {
    for (Effect effect :
        Stream.concat(step.now().stream(), step.afterPersist().stream()).toList()) {
      if (effect instanceof Effect.Send(_, Message.Append append)) {
        send(append);
      }
    }
  }

  private void send(Message.Append append) {
    if (append.entries().stream().allMatch(entry -> entry.bytes() < LARGE_BYTES)) {
      arrived.add(append);
      return;
    }
    boolean inFlight = hasFragmentsInFlight();
    Route route =
        dropsDuplicates ? resends.route(FOLLOWER, append, COUNTED_BYTES, inFlight) : Route.USUAL;
    if (route != Route.DROPPED) {
      slowLink.add(new Large(append, inFlight || route == Route.FRAGMENTS));
    }
  }

  private boolean hasFragmentsInFlight() {
    return slowLink.stream().anyMatch(Large::inFragments);
  }

  private Message answer(Message.Append append) {
    long term = append.term();
    if (append.previousIndex() > followerHas) {
      return new Message.Rejected(term, append.previousIndex(), followerHas, term, append.sentAt());
    }
    followerHas = Math.max(followerHas, last(append));
    return new Message.Appended(term, last(append), append.sentAt());
  }

  private static long last(Message.Append append) {
    return append.entries().isEmpty() ? append.previousIndex() : append.entries().getLast().last();
  }
}
