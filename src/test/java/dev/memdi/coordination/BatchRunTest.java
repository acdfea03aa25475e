package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Operation;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.LocalScripts;
import dev.memdi.store.StoreRules;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchRunTest {
  private static final long MILLIS_PER_REQUEST = 30;

  private long now;

  @ParameterizedTest
  @CsvSource({"0, 1", "400, 4", "1000, 9", "60000, 14"})
  void aSlowNodeRunsMoreRequestsTogetherTheLongerTheyHaveWaited(long waitedMillis, int together) {
    List<WaitingExec> requests = IntStream.rangeClosed(1, 50).mapToObj(this::request).toList();
    CoordinatorHost host = slowHost();
    var limits = new CoordinatorLimits(1 << 20, Duration.ofMinutes(2));
    var context =
        new CoordinatorContext(
            0,
            1,
            limits,
            LocalScripts.NONE,
            StoreRules.SOUND,
            host,
            new ShardMessenger(host),
            new ExecReplies(0, new ExecQueue(limits), host),
            new ShardClocks(0));
    var shard = new BatchShard(0, context, _ -> false, requests.getFirst().bounds);

    var time = new BatchTime(context);
    now = waitedMillis;
    assertThat(new BatchRun(context, _ -> shard, time, WriteBounds.Room.FREE).execute(requests))
        .isEqualTo(requests.subList(0, together));
  }

  /** It has only a clock. A run reads that at its start and between requests. */
  private CoordinatorHost slowHost() {
    return (CoordinatorHost)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {CoordinatorHost.class},
            (_, method, _) -> {
              if (method.getName().equals("replica")) {
                return Optional.empty();
              }
              if (method.getName().equals("nanos")) {
                return 0L; // only the slow log reads these
              }
              assertThat(method.getName()).isIn("millis", "epochMicros");
              now += MILLIS_PER_REQUEST;
              return now - MILLIS_PER_REQUEST;
            });
  }

  private WaitingExec request(int sequence) {
    var exec = new Operation.Exec(new Operation.Steps(List.of(), List.of()), false);
    BurstEncoder encoder = new BurstEncoder(1);
    encoder.add(sequence, exec);
    var write = (LoggedCommand.Client) new BurstDecoder(encoder.build(1)).next();
    return new WaitingExec(write, exec, null, now);
  }
}
