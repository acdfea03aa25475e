package dev.memdi.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.command.scan.Cursors;
import dev.memdi.routing.command.NodeCursors;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeersTest {
  private final SimulatedPeers network = new SimulatedPeers(1);
  private final Peers a = network.start("a");
  private final Peers b = network.start("b");
  private final Peers c = network.start("c");
  private final List<Long> atC = new ArrayList<>();

  @BeforeEach
  void serve() {
    b.serve(PeerNote.Topic.CLIENTS, (_, note) -> Bytes.utf8("b" + note.number()));
    c.serve(
        PeerNote.Topic.CLIENTS,
        (_, note) -> {
          atC.add(note.number());
          return Bytes.utf8("c" + note.number());
        });
  }

  private static PeerNote note(long number) {
    return new PeerNote(PeerNote.Topic.CLIENTS, 0, number, Bytes.EMPTY);
  }

  private void ask(long number, Map<Long, List<String>> answers) {
    a.ask(
        note(number), all -> answers.put(number, all.values().stream().map(Bytes::utf8).toList()));
  }

  @Test
  void eachQuestionGetsItsOwnAnswers() {
    network.showAll();
    Map<Long, List<String>> answers = new TreeMap<>();
    for (long i = 0; i < 10; i++) {
      ask(i, answers);
      a.sendToAll(note(100 + i));
    }
    network.settle();
    assertThat(answers).hasSize(10);
    answers.forEach((i, all) -> assertThat(all).containsExactly("b" + i, "c" + i));
  }

  @Test
  void callersShareAQuestionButGetNoAnswerFromBeforeTheirCall() {
    network.showAll();
    c.serve(PeerNote.Topic.TRACKING, (_, _) -> Bytes.utf8("round " + a.position()));
    SharedQuestions questions = new SharedQuestions(a);
    PeerNote question = new PeerNote(PeerNote.Topic.TRACKING, 0, 0, Bytes.EMPTY);
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      questions.ask(question, all -> answers.add(all.getLast().utf8()));
    }
    network.settle();
    assertThat(answers).containsExactly("round 1", "round 2", "round 2", "round 2");
  }

  @Test
  void backlogOfSmallMessagesHoldsPublishersUntilItIsHandled() {
    network.showAll();
    Bytes body = Bytes.wrap(new byte[PeerNote.MAX_UNPACED]);
    PeerNote small = new PeerNote(PeerNote.Topic.CHANNELS, 0, 0, Bytes.EMPTY, body);
    for (int i = 0; i < 1000; i++) {
      a.send(c.self(), small);
    }
    assertThat(a.isFlooded()).isFalse();

    for (int i = 0; i < 1100; i++) {
      a.send(c.self(), small);
    }
    assertThat(a.isFlooded()).isTrue();

    network.settle();
    assertThat(a.isFlooded()).isFalse();
  }

  @Test
  void nodeThatDelaysNotesIsNotSilent() {
    network.showAll();
    long until = network.now() + 5000;
    c.serve(
        PeerNote.Topic.CHANNELS,
        new Peers.Service() {
          @Override
          public Bytes handle(NodeId from, PeerNote note) {
            return Bytes.EMPTY;
          }

          @Override
          public boolean delays(PeerNote note) {
            return network.now() < until;
          }
        });
    a.send(c.self(), note(1));
    network.settle();

    a.send(c.self(), new PeerNote(PeerNote.Topic.CHANNELS, 0, 0, Bytes.EMPTY));
    a.send(c.self(), note(2));
    network.run(3000);
    assertThat(atC).containsExactly(1L);
    assertThat(a.answers(c.self())).isTrue();

    network.setCutOff("c", true);
    network.run(1500);
    assertThat(a.answers(c.self())).isFalse();
  }

  @Test
  void silentNodeDelaysOnceAndIsAwaitedAgainAfterItsReturn() {
    network.showAll();
    network.setCutOff("c", true);
    a.sendToAll(note(1));
    assertThat(network.awaitHandled(a)).isBetween(1000L, 1100L);
    a.send(c.self(), note(2));
    assertThat(network.awaitHandled(a)).isZero();
    assertThat(a.answers(c.self())).isFalse();

    network.setCutOff("c", false);
    network.settle();
    a.send(c.self(), note(3));
    network.awaitHandled(a);
    assertThat(atC).containsExactly(1L, 2L, 3L);
  }

  @Test
  void questionThatWasNotSentInTimeIsWithdrawn() {
    network.showAll();
    network.setCutOff("c", true);
    a.sendToAll(note(1));
    Map<Long, List<String>> answers = new TreeMap<>();
    ask(2, answers);
    assertThat(network.runUntil(() -> !answers.isEmpty())).isLessThanOrEqualTo(1100);
    assertThat(answers.get(2L)).containsExactly("b2");
    network.setCutOff("c", false);
    network.settle();
    assertThat(atC).containsExactly(1L);
  }

  @Test
  void questionThatWasLostIsNotRetriedAfterItsTime() {
    network.showAll();
    network.setCutOff("c", true);
    Map<Long, List<String>> answers = new TreeMap<>();
    ask(1, answers);
    network.runUntil(() -> !answers.isEmpty());
    a.sendToAll(note(2));
    network.setCutOff("c", false);
    network.settle();
    assertThat(atC).containsExactly(2L);
  }

  @Test
  void cursorOutlivesTheRestartOfEveryNode() {
    Cursors cursors = cursorsOf(a);
    List.of(b, c).forEach(PeersTest::cursorsOf);
    network.showAll();
    String cursor =
        cursors.after(Cursors.Cache.KEYS, Bytes.utf8("last"), cursors.resolve(Bytes.utf8("0")));
    network.awaitHandled(a);
    for (String name : List.of("a", "b", "c")) {
      cursors = cursorsOf(network.start(name));
      network.showAll();
    }
    assertThat(cursors.resolve(Bytes.utf8(cursor)).after()).contains(Bytes.utf8("last"));
  }

  @Test
  void nodeThatHasForgottenAnotherIsGreetedAgain() {
    int[] greetings = {0};
    a.serve(
        PeerNote.Topic.TRACKING,
        new Peers.StatefulService() {
          @Override
          public Bytes handle(NodeId from, PeerNote note) {
            return Bytes.EMPTY;
          }

          @Override
          public void greet(NodeId node) {
            greetings[0] += node.equals(b.self()) ? 1 : 0;
          }

          @Override
          public void forget(NodeId node) {}
        });
    a.viewChanged(network.view());
    a.send(b.self(), note(0)); // b knows a only from this
    network.settle();
    b.send(a.self(), note(1));
    network.settle();
    network.setCutOff("b", true);
    b.send(a.self(), note(2));
    network.runUntil(() -> b.nodes().isEmpty());
    network.setCutOff("b", false);
    b.viewChanged(network.view());
    b.send(a.self(), note(3));
    network.settle();
    assertThat(greetings[0]).isEqualTo(2);
  }

  private static Cursors cursorsOf(Peers node) {
    Cursors cursors = new Cursors(1000);
    NodeCursors.share(cursors, node);
    return cursors;
  }

  @Test
  void bytesOfMessagesStayAsTheyAre() {
    NodeId from = new NodeId("a", 1);
    PeerNote note = new PeerNote(PeerNote.Topic.CURSORS, 2, 3, Bytes.utf8("n"), Bytes.utf8("b"));
    assertThat(hex(new NoteMessage.Notes(from, 2, "h", 5, true, List.of(note))))
        .isEqualTo(
            "n1 0161" + "0000000000000001" + "0000000000000002" + "0168050101020206016e0162");
    assertThat(hex(new NoteMessage.Handled(from, 2, 5, Bytes.utf8("x"))))
        .isEqualTo("h1 0161" + "0000000000000001" + "0000000000000002" + "050178");
  }

  private static String hex(NoteMessage message) {
    PeerSerializer serializer = new PeerSerializer();
    return serializer.manifest(message)
        + " "
        + HexFormat.of().formatHex(serializer.toBinary(message));
  }
}
