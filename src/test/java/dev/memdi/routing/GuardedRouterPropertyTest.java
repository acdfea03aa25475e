package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Caller;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.config.FixedLimits;
import dev.memdi.config.Limits;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.testing.FewerTries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/**
 * Two keyspaces differ only in what the caller may not know. Whatever it does, it gets the same
 * answers from both.
 */
@AddLifecycleHook(FewerTries.class)
class GuardedRouterPropertyTest {
  private static final Limits LIMITS = FixedLimits.of(1024, 1024, 1000, 1000, 1 << 20);
  private static final Bytes A = Bytes.utf8("a");

  private PlainRouter one = new PlainRouter();
  private PlainRouter other = new PlainRouter();
  private List<Grant> grants = List.of();
  private GuardedRouter guardOfOne = guard(one);
  private GuardedRouter guardOfOther = guard(other);

  private GuardedRouter guard(Router router) {
    User user = new User("shop", List.of(), new Grants(grants));
    Caller caller = new Caller(new Origin("http", "127.0.0.1"), () -> user);
    return new GuardedRouter(router, caller, FixedAccess.NO_AUDIT, () -> LIMITS);
  }

  private boolean may(Verb verb, Key key) {
    return grants.stream()
        .filter(grant -> grant.verbs().contains(verb))
        .filter(grant -> !grant.keyspace().equals(Optional.of("cache")))
        .anyMatch(grant -> key.bytes().startsWith(grant.prefix()));
  }

  /** Begins with two empty keyspaces. */
  private void begin() {
    one = new PlainRouter();
    other = new PlainRouter();
    guardOfOne = guard(one);
    guardOfOther = guard(other);
  }

  private void prepare(Random random) {
    RandomOperations draw = new RandomOperations(random);
    grants = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      EnumSet<Verb> verbs = EnumSet.of(random.nextBoolean() ? Verb.READ : Verb.WRITE);
      if (random.nextInt(3) == 0) {
        verbs = EnumSet.of(Verb.READ, Verb.WRITE);
      }
      String keyspace = random.nextInt(4) == 0 ? "cache" : "default";
      grants.add(new Grant(verbs, Optional.of(keyspace), draw.name()));
    }
    begin();
    for (int i = 0; i < 30; i++) {
      Operation.Set set = Operation.Set.of(draw.key(), draw.value());
      one.execute(set);
      if (may(Verb.READ, set.key())) {
        other.execute(set);
      } else if (may(Verb.WRITE, set.key())) { // who may write a key may know its length
        other.execute(Operation.Set.of(set.key(), draw.value()));
      } else {
        other.execute(
            random.nextBoolean()
                ? Operation.Delete.of(draw.keyWhere(this::isHidden))
                : new Operation.Set(
                    draw.keyWhere(this::isHidden),
                    Bytes.utf8("longer"),
                    new Expiry.After(Duration.ofSeconds(1)),
                    Condition.ALWAYS));
      }
    }
  }

  private boolean isHidden(Key key) {
    return !may(Verb.READ, key) && !may(Verb.WRITE, key);
  }

  private static Request request(Operation operation) {
    return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(1));
  }

  private static <T> T answer(Consumer<Consumer<T>> call) {
    AtomicReference<T> answer = new AtomicReference<>();
    call.accept(answer::set);
    return answer.get();
  }

  private static Outcome submit(GuardedRouter guard, Operation operation, int way) {
    Request request = request(operation);
    if (way == 0 && operation instanceof Operation.Read read) {
      Outcome seen = guard.glance(0, Consistency.LINEARIZABLE).read(read);
      if (seen != null) {
        return seen;
      }
    }
    return way == 1
        ? answer(whenDone -> guard.submit(0, request, whenDone))
        : answer(whenDone -> guard.submit(request, whenDone));
  }

  private static boolean isDenied(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal.Invalid refusal) && refusal.isDenied();
  }

  private Map<Key, Result.Entry> entries(Predicate<Key> of) {
    Map<Key, Result.Entry> entries = new TreeMap<>(one.entries());
    entries.keySet().removeIf(of.negate());
    return entries;
  }

  @Property(tries = 400)
  void noAnswerDependsOnWhatTheCallerMayNotRead(@ForAll Random random) {
    prepare(random);
    RandomOperations draw = new RandomOperations(random);
    for (int i = 0; i < 30; i++) {
      Operation operation = draw.operation();
      int way = random.nextInt(3);

      assertThat(submit(guardOfOne, operation, way))
          .as("%s by %s", operation, grants)
          .isEqualTo(submit(guardOfOther, operation, way));
    }
    Bytes prefix = draw.name();
    assertThat(answer((Consumer<Changes> to) -> guardOfOne.changes(0, prefix, 1, to)))
        .isEqualTo(answer((Consumer<Changes> to) -> guardOfOther.changes(0, prefix, 1, to)));
  }

  @Property(tries = 400)
  void onlyKeysThatTheCallerMayWriteChange(@ForAll Random random) {
    prepare(random);
    RandomOperations draw = new RandomOperations(random);
    Map<Key, Result.Entry> before = entries(key -> !may(Verb.WRITE, key));
    for (int i = 0; i < 30; i++) {
      submit(guardOfOne, draw.operation(), random.nextInt(3));
    }
    assertThat(entries(key -> !may(Verb.WRITE, key))).isEqualTo(before);
  }

  @Property(tries = 400)
  void whatIsGrantedIsDoneAsWithoutAGuard(@ForAll Random random) {
    grants = List.of(new Grant(EnumSet.of(Verb.READ, Verb.WRITE), Optional.of("default"), A));
    begin();
    PlainRouter free = other;
    RandomOperations draw = new RandomOperations(random);
    for (int i = 0; i < 30; i++) {
      Operation operation = draw.operation();
      List<Key> keys = operation.keys();
      boolean granted =
          !keys.isEmpty()
              && keys.stream().allMatch(key -> may(Verb.READ, key) && may(Verb.WRITE, key));
      if (granted) {
        assertThat(submit(guardOfOne, operation, random.nextInt(3)))
            .isEqualTo(free.execute(operation));
        assertThat(one.entries()).isEqualTo(free.entries());
      }
    }
  }

  @Property(tries = 400)
  void scansAndCountsSeeAllKeysThatTheCallerMayRead(@ForAll Random random) {
    prepare(random);
    RandomOperations draw = new RandomOperations(random);
    Operation.Scan first = draw.scan();
    List<Result.Entry> readable =
        List.copyOf(
            entries(key -> may(Verb.READ, key) && key.bytes().startsWith(first.prefix())).values());
    List<Result.Entry> expected =
        readable.stream()
            .filter(
                entry -> first.after().map(after -> entry.key().compareTo(after) > 0).orElse(true))
            .toList();

    Outcome counted = submit(guardOfOne, new Operation.Count(first.prefix()), 2);
    if (isDenied(counted)) {
      assertThat(readable).isEmpty();
      return;
    }
    assertThat(((Outcome.Done) counted).result()).isEqualTo(new Result.Counted(readable.size()));
    List<Result.Entry> found = new ArrayList<>();
    Operation.Scan scan = first;
    Result.Page page;
    do {
      page = (Result.Page) ((Outcome.Done) submit(guardOfOne, scan, 2)).result();
      found.addAll(page.entries());
      assertThat(page.entries().size()).isLessThanOrEqualTo(scan.limit());
      if (page.more()) {
        assertThat(page.entries()).isNotEmpty();
        Optional<Key> last = Optional.of(page.entries().getLast().key());
        scan = new Operation.Scan(scan.prefix(), last, scan.limit());
      }
    } while (page.more());
    assertThat(found).isEqualTo(expected);
  }
}
