package dev.memdi.linearizability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checker agrees with an exhaustive search on tiny histories, both valid and invalid. */
class BruteForceTest {
  /** More with -Dmemdi.check.tiny=…: rare disagreements have shown up once in 50,000. */
  private static final int HISTORIES =
      Integer.getInteger("memdi.check.tiny", TestProfile.count(100, 1_000));

  @ParameterizedTest
  @CsvSource({
    "5, false, false, true", "7, false, false, true", "6, false, true, true",
    "5, true, false, true", "6, true, false, true", "5, true, true, true",
    "7, false, false, false", "6, false, true, false", "6, true, false, false"
  })
  @Tag("long")
  void agrees(int calls, boolean two, boolean mortal, boolean revisions) {
    int bad = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      TinyHistory tiny = new TinyHistory(random, calls, two, mortal, revisions);
      List<HistoryEvent> events = tiny.good();
      assertAgree(seed, new ClientHistory(events), true, revisions);
      for (int lies = 0; lies < 2; lies++) {
        events = tiny.mutated(events);
        bad += assertAgree(seed, new ClientHistory(events), false, revisions) ? 0 : 1;
      }
    }
    int min = HISTORIES / (HISTORIES < 1_000 ? 8 : 4); // the share varies in a small sample
    assertTrue(bad > min && bad < HISTORIES * 7 / 4, bad + " bad ones");
  }

  private static boolean assertAgree(
      int seed, ClientHistory history, boolean good, boolean revisions) {
    CheckerRules exact = CheckerRules.STRICT.withSlack(Duration.ZERO, 0);
    CheckerRules rules = revisions ? exact : exact.withoutRevisions();
    boolean accepted = accepts(history, rules);
    boolean strict = BruteForce.accepts(history, revisions, true);
    boolean loose = strict || BruteForce.accepts(history, revisions, false);
    if (good) {
      assertTrue(strict, () -> "brute force rejects a good one, seed " + seed + text(history));
    }
    if (strict || !loose) {
      assertEquals(strict, accepted, () -> "seed " + seed + text(history));
    }
    return loose;
  }

  /** The search alone: the revisions of the whole shard are not what is compared. */
  private static boolean accepts(ClientHistory history, CheckerRules rules) {
    List<ClientCall> calls = history.calls();
    Translation translation = new Translation(calls, new KeyNumbering(calls, rules), rules);
    return translation.misfits.isEmpty()
        && KeyGroups.of(translation.tasks, translation.universe.size()).stream()
            .allMatch(group ->
                new Search(group.tasks(), group.keys().size(), rules, rules.steps()).run()
                    instanceof Search.Result.Explained);
  }

  private static String text(ClientHistory history) {
    return history.calls().stream()
        .map(call ->
            "%n#%d %d..%d (%d..%d ms) %s → %s"
                .formatted(
                    call.id(),
                    call.began(),
                    call.ended(),
                    call.invokedAt() / 1_000_000,
                    call.completedAt() / 1_000_000,
                    RecordText.print(call.operation()),
                    call.outcome().map(RecordText::print).orElse("…")))
        .collect(Collectors.joining());
  }
}
