package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The ways in which a client can send a command that reads. */
enum KeyReaders {
  ALONE,
  IN_SCRIPT,
  IN_MULTI;

  /** Sends the command that many times. Each script or transaction has all of them. */
  List<WireReply> call(RawRespClient client, String command, int times) {
    List<String> words = List.of(command.split(" "));
    List<List<String>> all =
        new ArrayList<>(IntStream.range(0, times).mapToObj(_ -> words).toList());
    if (this == ALONE) {
      return client.pipeline(all);
    } else if (this == IN_SCRIPT) {
      String script = "local r = {} for i = 1, %d do r[i] = redis.call(unpack(ARGV)) end return r";
      Stream<String> start = Stream.of("EVAL", script.formatted(times), "0");
      all = List.of(Stream.concat(start, words.stream()).toList());
    } else {
      all.addFirst(List.of("MULTI"));
      all.add(List.of("EXEC"));
    }
    WireReply replies = client.pipeline(all).getLast();
    assertThat(replies.items().size()).as(replies.text()).isEqualTo(times);
    return replies.items();
  }

  WireReply call(RawRespClient client, String command) {
    return call(client, command, 1).getFirst();
  }

  /** Sends a command for each number of a range, which takes the place of {@code #}. */
  static void write(RawRespClient client, String command, int from, int to) {
    for (int at = from; at < to; at += 1000) {
      List<WireReply> replies =
          client.pipeline(
              IntStream.range(at, Math.min(to, at + 1000))
                  .mapToObj(i -> List.of(command.replace("#", Integer.toString(i)).split(" ")))
                  .toList());
      assertThat(replies).noneMatch(reply -> reply.kind() == '-');
    }
  }
}
