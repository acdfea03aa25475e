import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Operation;
import dev.memdi.api.Quota;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.config.Limits;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.GuardedRouter;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What it takes to check the keys of pipelined GETs that go to other nodes: each key is checked when its command
/// arrives, and again when the router sends it. The user may read the keys with four prefixes.
///
///     java -cp 'target/memdi.jar:target/lib/*' bench/KeyChecks.java
///
/// Prints the CPU time for each GET in nanoseconds, beside that of a user without limits: the median of 15 rounds.
class KeyChecks {
  static final Limits LIMITS = new Limits(64 << 10, 16 << 20, 1000, 1000, 32 << 20, 1 << 30);

  static final int BATCHES = 2000;
  static final int SIZE = 5; // of a pipeline of 16, what one of three other nodes gets

  public static void main(String[] arguments) {
    List<List<Step>> batches = batches(new Random(1));
    GuardedRouter limited =
        router(Stream.of("a:", "k0", "key", "z:").map(KeyChecks::grant).toList());
    GuardedRouter unlimited = router(List.of(grant("")));
    double[] checked = new double[15];
    double[] bare = new double[15];
    for (int i = -15; i < 15; i++) { // the first ones let the compiler finish
      double with = nanos(limited, batches);
      double without = nanos(unlimited, batches);
      if (i >= 0) {
        checked[i] = with;
        bare[i] = without;
      }
    }
    System.out.printf(
        Locale.ROOT, "%.1f ns, without limits %.1f ns%n", median(checked), median(bare));
  }

  static List<List<Step>> batches(Random random) {
    return IntStream.range(0, BATCHES)
        .mapToObj(batch -> Stream.generate(() -> key(random)).limit(SIZE).toList())
        .toList();
  }

  static Step key(Random random) {
    return new Step.Look(Key.utf8("k%012d".formatted(random.nextInt(10_000))));
  }

  static Grant grant(String prefix) {
    return new Grant(EnumSet.of(Verb.READ, Verb.WRITE), Optional.empty(), Bytes.utf8(prefix));
  }

  static GuardedRouter router(List<Grant> grants) {
    User user = new User("shop", List.of(), new Grants(grants));
    Keyspace keyspace =
        new Keyspace(
            "default",
            0,
            8,
            Durability.MEMORY,
            OnMajorityLoss.WAIT,
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Quota.NONE);
    Router nothing =
        (Router)
            Proxy.newProxyInstance(
                KeyChecks.class.getClassLoader(),
                new Class<?>[] {Router.class},
                (self, method, values) -> method.getName().equals("keyspace") ? keyspace : null);
    return new GuardedRouter(
        nothing,
        new Caller(new Origin("redis", "127.0.0.1"), () -> user),
        AuditLog.NONE,
        () -> LIMITS);
  }

  static double nanos(GuardedRouter router, List<List<Step>> batches) {
    var threads = ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadCpuTime();
    for (int round = 0; round < 50; round++) {
      for (List<Step> batch : batches) {
        for (Step step : batch) {
          if (router.refuse(List.of(step)).isPresent()) {
            throw new IllegalStateException("refused " + step);
          }
        }
        List<Key> keys = batch.stream().map(step -> step.keys().getFirst()).toList();
        Request request =
            new Request(
                new Operation.GetMany(keys),
                Ack.QUORUM,
                Consistency.LINEARIZABLE,
                Duration.ofSeconds(5));
        router.submit(0, request, outcome -> {});
      }
    }
    return (threads.getCurrentThreadCpuTime() - start) / (50.0 * BATCHES * SIZE);
  }

  static double median(double[] values) {
    java.util.Arrays.sort(values);
    return values[values.length / 2];
  }
}
