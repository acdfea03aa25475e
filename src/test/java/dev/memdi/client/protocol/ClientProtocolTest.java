package dev.memdi.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Durability;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.Continuation;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ClientProtocolTest {
  private static final RequestOptions OPTIONS =
      new RequestOptions(Ack.DISK, Consistency.LOCAL, Duration.ofMillis(1234), /* waits= */ false);

  private static List<ClientMessage> requests() {
    Operation set =
        new Operation.Set(
            Key.utf8("k"),
            Bytes.utf8("value"),
            new Expiry.After(Duration.ofSeconds(1)),
            new Condition.Holds(Bytes.utf8("before")));
    Request scan = OPTIONS.with(new Operation.Scan(Bytes.utf8("k"), Optional.empty(), 9));
    return List.of(
        new ClientRequest(1, "default", 3, OPTIONS.with(set)),
        new ClientRequest(2, "", 3, scan.with(Request.Patience.LONG_COMMANDS)),
        new ClientRequest(Long.MAX_VALUE, "", ClientRequest.ANY, scan),
        new NumberedRequest(
            new ClientRequest(4, "default", 3, OPTIONS.with(set).with(new WriteNumber(-7, 12, 9))),
            new SessionTicket(-7, 8)),
        new QuorumReadRequest(9, "default", 3, Key.utf8("k"), true, Duration.ofMillis(250)),
        new ChangesRequest(2, "default", ChangesQuestion.ofKey(3, Key.utf8("k"), 7)),
        new ChangesRequest(2, "", new ChangesQuestion(3, 1030, Bytes.EMPTY, Continuation.END, 4)),
        new ChangesRequest(
            3, "", new ChangesQuestion(0, ChangesQuestion.UNKNOWN, Bytes.EMPTY, 0, 1)));
  }

  private static byte[] encoded() {
    ByteWriter out = new ByteWriter();
    requests().forEach(request -> request.write(out));
    return out.toBytes().array();
  }

  @Test
  void requestsAreReadAsTheyWereWritten() {
    assertThat(ClientMessage.readAll(new ByteReader(Bytes.wrap(encoded())))).isEqualTo(requests());
  }

  private static ClusterMap map(Optional<SessionTicket> ticket, boolean leaderless) {
    return new ClusterMap(
        "k",
        new RequestOptions(
            Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofMillis(100), /* waits= */ false),
        2,
        Long.MAX_VALUE,
        "a",
        List.of(new ClusterMap.Node("a", "::1", 1), new ClusterMap.Node("b", "h", 65_535)),
        List.of("a", "", "b"),
        ticket,
        leaderless,
        Optional.of(new ClusterMap.Storage(Durability.SYNC, EvictionPolicy.ALLKEYS_LRU)));
  }

  @Test
  void mapIsReadAsItWasWritten() {
    for (ClusterMap map :
        List.of(map(Optional.of(new SessionTicket(-7, 8)), false), map(Optional.empty(), true))) {
      assertThat(ClusterMap.of(map.toBytes())).isEqualTo(map);
      Bytes later = map.toBytes().concat(Bytes.utf8("what a later version adds"));
      assertThat(ClusterMap.of(later)).isEqualTo(map);
    }
  }

  @Test
  void mapHasTheBytesOfTheLastRelease() {
    assertThat(HexFormat.of().formatHex(map(Optional.empty(), true).toBytes().array()))
        .isEqualTo(
            "01016b01006402ffffffffffffffff7f0161020161033a3a310101620168ffff03030161000162"
                + "0800010453594e430b616c6c6b6579732d6c7275");
  }

  /** A newer node may have outcomes that this client does not know. */
  @Test
  void unreadableOutcomeIsUnknown() {
    assertThat(NodeAnswer.of(Bytes.wrap(new byte[] {7, 1, 99})))
        .isInstanceOfSatisfying(
            ClientAnswer.class,
            answer -> {
              assertThat(answer.sequence()).isEqualTo(7);
              assertThat(answer.moved()).isTrue();
              assertThat(answer.outcome()).isInstanceOf(Outcome.Unknown.class);
            });
  }

  @Test
  void answersAreReadAsTheyWereWritten() {
    List<Cause> causes = List.of(Cause.values()[0]);
    List<Changes.Event> events =
        List.of(
            new Changes.Event(
                Key.utf8("k"), new Revision(8), Optional.of(Bytes.utf8("value")), causes),
            new Changes.Event(Key.utf8("l"), new Revision(9), Optional.empty(), List.of()));
    Result.Found found =
        new Result.Found(Bytes.utf8("value"), new Revision(3), Optional.of(Duration.ofMillis(9)));
    List<Copies.Copy> copies =
        List.of(
            new Copies.Copy("a", 3, Optional.of(found)), new Copies.Copy("b", 2, Optional.empty()));
    List<NodeAnswer> answers =
        List.of(
            new ClientAnswer(1, true, new Outcome.Unknown("why")),
            new ClientAnswer(2, false, new Outcome.Unknown("")),
            new UnknownSession(6, true),
            new QuorumReadAnswer(5, true, new Copies(3, copies)),
            new ChangesAnswer(3, true, new Changes(5, 8, 12, false, events)),
            new ChangesAnswer(4, false, new Changes(5, 8, 12, true, List.of())));
    assertThat(answers).allSatisfy(one -> assertThat(NodeAnswer.of(one.toBytes())).isEqualTo(one));
  }

  @Test
  void damagedRequestsCauseNoOtherExceptions() {
    byte[] sound = encoded();
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      byte[] damaged = sound.clone();
      for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      }
      try {
        assertThat(ClientMessage.readAll(new ByteReader(Bytes.wrap(damaged)))).isNotEmpty();
      } catch (MalformedBytesException | IllegalArgumentException e) {
        assertThat(e).hasMessageNotContaining("null");
      }
    }
  }
}
