package dev.memdi.routing.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.cluster.peer.SimulatedPeers;
import dev.memdi.command.scan.Cursors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cursors of three nodes, whose counters all begin at the same count. */
class NodeCursorsTest {
  private static final Bytes NAME = Bytes.utf8("name");
  private static final Bytes START = Bytes.utf8("0");

  private final SimulatedPeers network = new SimulatedPeers(1);
  private final List<Cursors> nodes = Stream.of("a", "b", "c").map(this::start).toList();

  private Cursors start(String name) {
    Cursors cursors = new Cursors(4000);
    NodeCursors.share(cursors, network.start(name));
    return cursors;
  }

  @BeforeEach
  void join() {
    network.showAll();
  }

  @Test
  void nodesIssueDifferentNumbersWithoutHearingOfEachOther() {
    Set<String> issued = new HashSet<>();
    for (int page = 0; page < 100; page++) {
      nodes.forEach(node -> issued.add(node.after(Cursors.Cache.KEYS, NAME, node.resolve(START))));
    }
    assertThat(issued).hasSize(300);
  }

  @Test
  void scanEndsAlthoughEachStepReachesANodeThatIsCutOff() {
    network.setCutOff("b", true);
    network.setCutOff("c", true);
    String cursor = "0";
    int page = 0;
    for (int step = 0; page < 40; step++) {
      assertThat(step).isLessThan(125);
      Cursors node = nodes.get(step % 3);
      Cursors.Position from = node.resolve(Bytes.utf8(cursor));
      if (from.deferral().isPresent()) {
        assertThat(from.deferral()).contains(emptyPage(cursor));
      } else {
        page = from.after().map(name -> Integer.parseInt(name.utf8())).orElse(0) + 1;
        cursor = node.after(Cursors.Cache.KEYS, Bytes.utf8("" + page), from);
      }
      network.run(100);
    }
  }

  @Test
  void cursorThatNoNodeKnowsIsDeferredOnlySixteenTimes() {
    Bytes lost = Bytes.utf8("" + Integer.MAX_VALUE);

    assertThat(
            IntStream.range(0, 40).filter(_ -> nodes.get(0).resolve(lost).deferral().isPresent()))
        .isEqualTo(IntStream.range(0, 16).boxed().toList());
    assertThat(new Cursors(1000).resolve(lost).deferral()).as("on a single node").isEmpty();
  }

  @Test
  void otherNodesKeepTheCursorOfARestartedScanApart() {
    Cursors a = nodes.getFirst();
    String cursor = a.after(Cursors.Cache.ELEMENTS, NAME, a.resolve(Bytes.utf8("1108")));
    for (int other = 0; other < 100; other++) {
      a.after(Cursors.Cache.ELEMENTS, NAME, a.resolve(START));
    }
    network.settle();
    Cursors restarted = start("c");
    network.showAll();

    assertThat(restarted.resolve(Bytes.utf8(cursor)).after()).contains(NAME);
  }

  private static ReplyValue emptyPage(String cursor) {
    return ReplyValue.array(ReplyValue.text(cursor), ReplyValue.array());
  }
}
