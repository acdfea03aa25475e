package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.command.registry.DataCommands;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The options of feature level 11. Redis 8.8 or Valkey 9.1 gave the replies. */
class NewOptionsTest {
  private final PlainShard shard = new PlainShard();
  private int level = ClusterView.Node.LATEST;
  private long now = 1000;

  private String run(String line) {
    var words = Stream.of(line.split(" ")).map(Bytes::utf8).toList();
    return shard.run(DataCommands.operation(DataCommands.step(words, 0, now, 7, level)));
  }

  /** Each line has commands, and may end with the start of the last one's reply. */
  private void check(String script) {
    for (String line : script.lines().toList()) {
      String[] sides = line.split(" => ", 2);
      String reply = "";
      for (String command : sides[0].split("; ", 0)) {
        assertThat(reply).as(line).doesNotStartWith("ERR");
        reply = run(command);
      }
      if (sides.length == 2 && sides[1].matches("[A-Z].*")) {
        assertThat(reply).as(line).startsWith(sides[1]);
      } else if (sides.length == 2) {
        assertThat(reply).as(line).isEqualTo(sides[1]);
      }
    }
  }

  private void fillStream(int entries) {
    for (int id = 1; id <= entries; id++) {
      run("XADD s " + id + "-1 a 1");
    }
    run("XGROUP CREATE s g 0");
  }

  @Test
  void trimmingWithAckedKeepsWhatAGroupNeeds() {
    fillStream(2);
    check(
        """
        XREADGROUP GROUP g c STREAMS s >; XACK s g 1-1; XADD s ACKED MAXLEN 1 3-1 a 1 => 3-1
        XRANGE s - + => [[2-1, [a, 1]], [3-1, [a, 1]]]
        XADD s 4-1 a 1; XADD s 5-1 a 1; XREADGROUP GROUP g c COUNT 2 NOACK STREAMS s >
        XTRIM s MAXLEN 3 ACKED => 1
        XRANGE s - 4-1 => [[2-1, [a, 1]], [4-1, [a, 1]]]
        XGROUP CREATE s late 3-1; XTRIM s acked MINID 9 => 0
        XGROUP DESTROY s late; XTRIM s MINID 4-1 ACKED => 0
        XTRIM s MINID 9 ACKED => 1
        XGROUP DESTROY s g; XTRIM s MAXLEN 1 ACKED => 1
        XTRIM s MAXLEN 0 DELREF ACKED => ERR syntax error
        XADD s ACKED ACKED 7-1 a 1 => ERR Invalid stream ID
        """);
  }

  @Test
  void trimmingWithDelrefAcknowledgesTheRemovedEntries() {
    fillStream(4);
    check(
        """
        XREADGROUP GROUP g c STREAMS s >; XTRIM s KEEPREF MAXLEN 3 => 1
        XTRIM s MAXLEN 1 DELREF => 2
        XPENDING s g => [2, 1-1, 4-1, [[c, 2]]]
        XADD s DELREF MINID 5 5-1 a 1; XPENDING s g => [1, 1-1, 1-1, [[c, 1]]]
        """);
  }

  @Test
  void approximateTrimmingWithAPolicyIgnoresBlocks() {
    fillStream(350);
    check(
        """
        XREADGROUP GROUP g c COUNT 5 STREAMS s >; XGROUP SETID s g $
        XTRIM s MAXLEN ~ 200 ACKED => 150
        XTRIM s MINID ~ 251 ACKED => 95
        XTRIM s MAXLEN ~ 0 LIMIT 50 ACKED => 50
        XLEN s => 55
        """);
  }

  @Test
  void claimDeliversTheLongestIdleEntriesBeforeNewOnes() {
    fillStream(5);
    run("XREADGROUP GROUP g c COUNT 4 STREAMS s >");
    now += 500;
    check(
        """
        XCLAIM s g c 0 1-1 IDLE 200; XCLAIM s g c 0 4-1; XDEL s 2-1
        XREADGROUP GROUP g d COUNT 1 CLAIM 200 STREAMS s > => [s, [[3-1, [a, 1], 500, 1]]]
        XREADGROUP GROUP g d NOACK CLAIM 200 STREAMS s > => [s, [[1-1, [a, 1], 200, 2], [5-1, [a, 1], 0, 0]]]
        XPENDING s g - + 9 => [[1-1, d, 0, 3], [2-1, c, 500, 1], [3-1, d, 0, 2], [4-1, c, 0, 2]]
        XREADGROUP GROUP g d COUNT 1 CLAIM 0 STREAMS s 0 => [s, [[1-1, [a, 1]]]]
        XREADGROUP GROUP g d CLAIM -1 STREAMS s > => ERR min-idle-time must be a positive integer
        XREADGROUP GROUP g d CLAIM x STREAMS s > => ERR min-idle-time is not an integer or out of range
        XREAD CLAIM 0 STREAMS s 0 => ERR The CLAIM option is only supported by XREADGROUP.
        """);
  }

  @Test
  void countAddsTheWeightsOfTheSourcesThatHaveAMember() {
    check(
        """
        ZADD z 5 a 6 b; SADD t a c; ZUNIONSTORE u 2 z t AGGREGATE COUNT => 3
        ZCOUNT u 2 2 => 1
        ZCOUNT u 1 1 => 2
        ZINTERSTORE u 2 z t WEIGHTS 2 3 AGGREGATE COUNT; ZRANGE u 5 5 BYSCORE => [a]
        ZUNION 2 z t WEIGHTS 3 2 AGGREGATE count => [c, b, a]
        ZINTER 2 z t AGGREGATE COUNT => [a]
        """);
  }

  @Test
  void conditionsOfValkeyTestTheKey() {
    check(
        """
        SADD s a; SET s new IFEQ a => WRONGTYPE
        DELIFEQ s a => WRONGTYPE
        HSETEX s NX FIELDS 1 f v => WRONGTYPE
        HSETEX h XX FIELDS 1 f v => 0
        HSETEX h NX FXX FIELDS 1 f v => 0
        HSETEX h NX FIELDS 1 f v => 1
        HSETEX h NX NX FIELDS 1 g v => 0
        HSETEX h XX FNX EX 100 FIELDS 1 g v => 1
        HSETEX h NX XX FIELDS 1 g v => ERR syntax error
        """);
  }

  @Test
  void polygonMeasuresDistancesFromItsCentroid() {
    check(
        """
        GEOADD g 13 38 a 15 37 b 14 40 c 15.9 38.9 d
        GEOSEARCH g BYPOLYGON 3 12 36 16 36 13 39 WITHDIST ASC => [[b, 117659.8867], [a, 124994.6613]]
        GEOSEARCHSTORE d g BYPOLYGON 3 12 36 16 36 13 39 => 2
        GEOSEARCHSTORE d g BYPOLYGON 5 12 36 17 36 17 41 14.5 37 12 41; ZRANGE d 0 -1 => [b, a, d]
        GEOSEARCHSTORE d g BYPOLYGON 4 -179 -85 179 -85 179 85 -179 85 => 4
        GEOSEARCH g BYPOLYGON 4 12 36 16 36 13 39 => ERR GEOSEARCH BYPOLYGON must have at least 3
        GEOSEARCH g BYPOLYGON x 12 36 16 36 13 39 => ERR invalid number of vertices
        GEOSEARCH g FROMMEMBER a BYPOLYGON 3 12 36 16 36 13 39 => ERR syntax error
        """);
  }

  @Test
  void entriesOfAnEarlierLevelRunAsBefore() {
    level = 10;
    fillStream(1);
    check(
        """
        XADD s ACKED MAXLEN 1 3-1 a 1 => ERR Invalid stream ID
        XADD s 3-1 ACKED DELREF => 3-1
        XTRIM s MAXLEN 0 KEEPREF => ERR syntax error
        XREADGROUP GROUP g c CLAIM 0 STREAMS s > => ERR syntax error
        XRESTORE s NACK g FAIL IDS 1 1-1 => ERR syntax error
        ZUNIONSTORE u 1 z AGGREGATE COUNT => ERR syntax error
        GEOSEARCHSTORE d g BYPOLYGON 3 12 36 16 36 13 39 => ERR syntax error
        HSETEX h NX FIELDS 1 f v => ERR unknown argument: NX
        SET s new IFEQ a => nil
        DELIFEQ s a => 0
        """);
  }
}
