package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import dev.memdi.command.RandomCalls;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Each rule, bent, does the harm that it exists to prevent: what {@code bent} shows, the sound
 * rules do not. The rules of the actor are bent in {@link StoreTest}.
 */
class StoreRulesTest {
  private static final Operation.Write PLUS_ONE = new Operation.Increment(key("n"), 1);

  /** Runs a scenario under sound rules and under bent ones. */
  private interface Scenario<T> {
    T run(StoreRules rules);
  }

  @Test
  void answersRetriesFromStored() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean answersRetriesFromStored(Outcome kept) {
            return false;
          }
        };
    differ(
        bent,
        "1",
        "2",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(1, 1, 1, PLUS_ONE);
          shard.apply(1, 1, 1, PLUS_ONE);
          return shard.get("n");
        });
  }

  @Test
  void keepsRefusals() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean keepsRefusals() {
            return false;
          }
        };
    differ(
        bent,
        "1",
        "2",
        rules -> {
          TestShard shard = new TestShard(rules);
          Operation.Write ifPresent =
              new Operation.Set(key("a"), bytes("2"), Expiry.NEVER, Condition.PRESENT);
          shard.apply(1, 1, 1, ifPresent);
          shard.apply(1, 1, 2, set("a", "1"));
          shard.apply(1, 1, 1, ifPresent);
          return shard.get("a");
        });
  }

  @Test
  void trimBelow() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public long trimBelow(long floor) {
            return floor + 1;
          }
        };
    differ(
        bent,
        "1",
        "2",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(1, 1, 2, PLUS_ONE);
          shard.apply(1, 2, 2, PLUS_ONE);
          return shard.get("n");
        });
  }

  @Test
  void ignoresBelowFloor() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean ignoresBelowFloor() {
            return false;
          }
        };
    differ(
        bent,
        "2",
        "3",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(1, 1, 1, PLUS_ONE);
          shard.apply(1, 2, 2, PLUS_ONE);
          shard.apply(1, 1, 1, PLUS_ONE);
          return shard.get("n");
        });
  }

  @Test
  void closedStaysClosed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean closedStaysClosed() {
            return false;
          }
        };
    differ(
        bent,
        "1",
        "2",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(1, 1, 1, PLUS_ONE);
          shard.forget(1);
          shard.apply(1, 1, 1, PLUS_ONE);
          return shard.get("n");
        });
  }

  @Test
  void closesForgotten() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean closesForgotten() {
            return false;
          }
        };
    differ(
        bent,
        "1",
        "2",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(1, 1, 1, PLUS_ONE);
          shard.forget(1);
          shard.apply(1, 1, 1, PLUS_ONE);
          return shard.get("n");
        });
  }

  @Test
  void snapshotsIncludeSessions() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean snapshotsIncludeSessions() {
            return false;
          }
        };
    differ(
        bent,
        "1",
        "2",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(1, 1, 1, PLUS_ONE);
          TestShard copy = shard.copy(rules);
          copy.apply(1, 1, 1, PLUS_ONE);
          return copy.get("n");
        });
  }

  @Test
  void deadline() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public long deadline(long stampMillis, long ttlMillis) {
            return ttlMillis;
          }
        };
    differ(
        bent,
        1050L,
        50L,
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.at(1000).apply(set("a", "1", 50));
          return shard.state.nextDeadline();
        });
  }

  @Test
  void due() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean due(long deadlineMillis, long stampMillis) {
            return false;
          }
        };
    differ(
        bent,
        "1",
        "6",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(set("n", "5", 50));
          var done = (Outcome.Done) shard.at(50).apply(PLUS_ONE);
          return ((Result.Updated) done.result()).value().utf8();
        });
  }

  @Test
  void evicts() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean evicts(long revision, long chosenRevision) {
            return true;
          }
        };
    differ(
        bent,
        "new",
        null,
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(set("a", "old"));
          Burst eviction = BurstEncoder.evict(Map.of(key("a"), shard.state.appliedIndex()));
          shard.apply(set("a", "new"));
          shard.entry(eviction);
          return shard.get("a");
        });
  }

  @Test
  void expiresUntil() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public long expiresUntil(long untilMillis, long stampMillis) {
            return untilMillis;
          }
        };
    differ(
        bent,
        1L,
        0L,
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(set("a", "1", 50));
          shard.at(49).expire(50);
          return shard.state.keys();
        });
  }

  @Test
  void undoesPartOfBatch() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean undoesPartOfBatch() {
            return false;
          }
        };
    differ(
        bent,
        null,
        "1",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(
              new Operation.Batch(
                  List.of(),
                  List.of(set("a", "1"), new Operation.Delete(key("b"), Condition.PRESENT))));
          return shard.get("a");
        });
  }

  @Test
  void undoesPartOfStep() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean undoesPartOfStep() {
            return false;
          }
        };
    differ(
        bent,
        null,
        "1",
        rules -> {
          TestShard shard = new TestShard(rules);
          Operation.Batch impossible =
              new Operation.Batch(
                  List.of(),
                  List.of(set("a", "1"), new Operation.Delete(key("b"), Condition.PRESENT)));
          shard.apply(new Operation.Steps(List.of(), List.<Step>of(new Step.Together(impossible))));
          return shard.get("a");
        });
  }

  @Test
  void holdsStepsToChecks() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean holdsStepsToChecks() {
            return false;
          }
        };
    differ(
        bent,
        null,
        "1",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(
              new Operation.Steps(
                  List.of(new Operation.Check(key("b"), Condition.PRESENT)),
                  List.<Step>of(new Step.Make(set("a", "1")))));
          return shard.get("a");
        });
  }

  @Test
  void skipsApplied() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean skipsApplied() {
            return false;
          }
        };
    differ(
        bent,
        "1",
        "2",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.entryAt(1, TestShard.burst(1, 1, 1, PLUS_ONE));
          // As another operation, or the session would stand in the way.
          shard.entryAt(1, TestShard.burst(1, 1, 2, PLUS_ONE));
          return shard.get("n");
        });
  }

  @Test
  void keepsNewerState() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean keepsNewerState() {
            return false;
          }
        };
    differ(
        bent,
        "2",
        "1",
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(set("a", "1"));
          ShardSnapshot old = shard.capture(100);
          shard.apply(set("a", "2"));
          shard.state.install(old);
          return shard.get("a");
        });
  }

  @Test
  void historyRestartsAtInstall() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean historyRestartsAtInstall() {
            return false;
          }
        };
    differ(
        bent,
        true,
        false,
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(set("a", "1"));
          return shard.copy(rules).state.changes(bytes(""), 1, 100, ChangeDetail.VALUES).gap();
        });
  }

  @Test
  void revisionsStayWhole() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean revisionsStayWhole() {
            return false;
          }
        };
    differ(
        bent,
        2,
        1,
        rules -> {
          TestShard shard = new TestShard(rules);
          shard.apply(new Operation.SetMany(List.of(set("a", "1"), set("b", "1"))));
          return shard.state.changes(bytes(""), 1, 1, ChangeDetail.VALUES).events().size();
        });
  }

  @Test
  void showsEveryChange() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean showsEveryChange() {
            return false;
          }
        };
    differ(
        bent,
        2L,
        1L,
        rules -> {
          TestStore store = new TestStore(rules, StoreBounds.DEFAULT);
          store.apply(0, set("a", "1"));
          assertThat(store.publishedTable.look()).as("to anybody who has not looked").isNull();
          store.read(1, new Operation.Get(key("a")), 0);
          assertThat(store.publishedTable.look()).isNotNull();
          store.apply(0, set("a", "2"));
          return Optional.ofNullable(store.publishedTable.look()).orElseThrow().appliedIndex();
        });
  }

  @Test
  void keepsUnconfirmedPops() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean keepsUnconfirmedPops() {
            return false;
          }
        };
    differ(bent, 1, 0, rules -> overdueAfter(new PopReceipt(List.of(), List.of()), rules));
  }

  @Test
  void forgetsConfirmedPops() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean forgetsConfirmedPops() {
            return false;
          }
        };
    differ(bent, 0, 1, rules -> overdueAfter(new PopReceipt(List.of(1L), List.of()), rules));
  }

  @Test
  void renewsPops() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean renewsPops() {
            return false;
          }
        };
    differ(bent, 0, 1, rules -> overdueAfter(new PopReceipt(List.of(), List.of(1L)), rules));
  }

  private static int overdueAfter(PopReceipt receipt, StoreRules rules) {
    TestShard shard = new TestShard(rules);
    shard.apply(
        new Operation.Steps(
            List.of(),
            List.of(RandomCalls.of("RPUSH l a"), Popped.withTicket(RandomCalls.of("LPOP l"), 1))));
    for (int i = 0; i < 10; i++) {
      var _ = shard.state.pops().tick();
    }
    shard.apply(receipt.operation());
    return shard.state.pops().tick().size();
  }

  /** A rule that is added gets a test of its name, here or in {@link StoreTest}. */
  @Test
  void everyRuleIsBentSomewhere() {
    Set<String> bent = new TreeSet<>();
    for (Class<?> test :
        List.of(StoreRulesTest.class, StoreTest.class, LogReplayTest.class, LongRunTest.class)) {
      Arrays.stream(test.getDeclaredMethods())
          .filter(method -> method.isAnnotationPresent(Test.class))
          .forEach(method -> bent.add(method.getName()));
    }
    assertThat(StoreRules.class.getDeclaredMethods())
        .filteredOn(method -> !method.isSynthetic()) // JaCoCo adds one
        .extracting(method -> method.getName())
        .isSubsetOf(bent);
  }

  private static <T> void differ(StoreRules bent, T sound, T harm, Scenario<T> scenario) {
    assertThat(scenario.run(StoreRules.SOUND)).isEqualTo(sound);
    assertThat(scenario.run(bent)).isEqualTo(harm);
  }
}
