package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that read what never changes: keys by a scan and a count, and scripts and functions by
 * their names. The {@code TIME} of their scripts must rise.
 */
final class SteadyReaders extends LoopingClients {
  private static final Bytes PREFIX = Bytes.utf8("steady:");
  private static final List<Key> KEYS =
      IntStream.range(10, 22).mapToObj(n -> Key.utf8("steady:" + n)).toList();
  private static final String TIME = "local t = redis.call('TIME') return t[1] * 1000000 + t[2]";
  private static final String LIBRARY =
      "#!lua name=steady\nredis.register_function('seven', function() return 7 end)";

  private final List<Operation> sevens = new ArrayList<>();
  private long lastTime;

  SteadyReaders(World world, Cluster cluster) {
    super(world, cluster);
  }

  @Override
  public void play() {
    var expiry = new Expiry.After(Duration.ofDays(1));
    call(
        new Operation.SetMany(
            KEYS.stream()
                .map(key -> new Operation.Set(key, key.bytes(), expiry, Condition.ALWAYS))
                .toList()));
    call(script(List.of(), "FUNCTION", "LOAD", "REPLACE", LIBRARY));
    call(script(List.of(), "SCRIPT", "LOAD", "return 7"));
    for (Key key : KEYS.subList(0, 3)) {
      String onlyEvaluated = "return 7 -- " + key;
      call(run("EVAL", onlyEvaluated, key));
      sevens.add(run("EVALSHA", shaOf(onlyEvaluated), key));
      sevens.add(run("EVALSHA", shaOf("return 7"), key));
      sevens.add(run("FCALL", "seven", key));
    }
    loop(200, next -> scan(new ArrayList<>(), next));
    loop(200, this::count);
    loop(
        400,
        next ->
            untilDone(
                any(sevens),
                result -> {
                  assertThat(reply(result)).isEqualTo(new ReplyValue.Int(7));
                  next.run();
                }));
    loop(400, this::readTime);
  }

  private void scan(List<Key> found, Runnable next) {
    Optional<Key> after = found.reversed().stream().findFirst();
    untilDone(
        new Operation.Scan(PREFIX, after, 1 + random.nextInt(6)),
        result -> {
          Result.Page page = (Result.Page) result;
          page.entries().forEach(entry -> found.add(entry.key()));
          if (page.more()) {
            later(50, () -> scan(found, next));
          } else {
            assertThat(found).as("a scan has each key once").isEqualTo(KEYS);
            next.run();
          }
        });
  }

  private void count(Runnable next) {
    untilDone(
        new Operation.Count(PREFIX),
        result -> {
          assertThat(result).isEqualTo(new Result.Counted(KEYS.size()));
          next.run();
        });
  }

  private void readTime(Runnable next) {
    untilDone(
        run("EVAL", TIME, KEYS.getLast()),
        result -> {
          long time = ((ReplyValue.Int) reply(result)).value();
          assertThat(time).as("TIME rises").isGreaterThan(lastTime);
          lastTime = time;
          next.run();
        });
  }

  private String shaOf(String text) {
    Operation hash = TransactionClients.script("return redis.sha1hex(ARGV[1])", List.of(), text);
    return ((ReplyValue.Bulk) reply(call(hash))).bytes().utf8();
  }

  private static ReplyValue reply(Result result) {
    Result only = ((Result.Many) result).results().getFirst();
    assertThat(only).isInstanceOf(Result.Replied.class);
    return ((Result.Replied) only).value();
  }

  private static Operation run(String command, String script, Key key) {
    return script(List.of(key), command, script, "1", key.toString());
  }

  private static Operation script(List<Key> keys, String... words) {
    Step step = new Step.Script(Stream.of(words).map(Bytes::utf8).toList(), keys, 0, 1, 1);
    return new Operation.Exec(new Operation.Steps(List.of(), List.of(step)), false);
  }

  @Override
  public void finish() {
    awaitLoops();
    sevens.forEach(seven -> assertThat(reply(call(seven))).isEqualTo(new ReplyValue.Int(7)));
  }
}
