package dev.memdi.command.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CursorsTest {
  private static final Bytes NAME = Bytes.utf8("name");
  private static final Bytes OTHER = Bytes.utf8("other");
  private static final long CYCLE = 1 << 29;

  private final Cursors cursors = new Cursors(1000);
  private final Cursors.Position start = resolve("0");

  @Test
  void scansThatContinueEvictNoOtherCursor() {
    String waiting = cursors.after(Cursors.Cache.KEYS, NAME, start);
    for (int page = 0; page < 100; page++) {
      resolve(cursors.after(Cursors.Cache.KEYS, Bytes.utf8("k" + page), start));
      cursors.after(Cursors.Cache.ELEMENTS, Bytes.utf8("abandoned"), start);
    }
    assertThat(resolve(waiting).after()).contains(NAME);
    assertThat(resolve(waiting).after()).as("repeated").contains(NAME);
  }

  @Test
  void longNamesTakeBoundedMemory() {
    String first = cursors.after(Cursors.Cache.KEYS, NAME, start);
    String last = cursors.after(Cursors.Cache.KEYS, Bytes.wrap(new byte[2000]), start);
    assertThat(resolve(first).after()).isEmpty();
    assertThat(resolve(last).after()).isPresent();
  }

  @Test
  void onlyScriptsShareTheCursorOfAName() {
    Cursors ofScript = cursors.unreported(_ -> {});
    String first = ofScript.after(Cursors.Cache.KEYS, NAME, start);
    String other = ofScript.after(Cursors.Cache.KEYS, OTHER, start);
    assertThat(resolve(first).after()).contains(NAME);
    assertThat(resolve(other).after()).contains(OTHER);
    assertThat(cursors.unreported(_ -> {}).after(Cursors.Cache.KEYS, NAME, start)).isEqualTo(first);
    assertThat(cursors.after(Cursors.Cache.KEYS, NAME, start)).isNotEqualTo(first);
  }

  @Test
  void scriptGetsNoCursorThatTheCounterMaySoonReach() {
    Cursors ofScript = cursors.unreported(_ -> {});
    String first = ofScript.after(Cursors.Cache.KEYS, NAME, start);
    cursors.numbers().resume(CYCLE - 10, _ -> {});

    assertThat(ofScript.after(Cursors.Cache.KEYS, NAME, start)).isNotEqualTo(first);
  }

  @Test
  void numbersStayAboveThoseOfRedisAndWithin31BitsWhenTheCounterWraps() {
    cursors.numbers().resume(CYCLE - 1, _ -> {});
    assertThat(cursors.after(Cursors.Cache.KEYS, NAME, resolve("1108")))
        .isEqualTo("" + Integer.MAX_VALUE);
    assertThat(cursors.after(Cursors.Cache.KEYS, NAME, start)).isEqualTo("" + (1 << 30));
  }

  @Test
  void counterSkipsANumberThatIsStillRemembered() {
    String old = cursors.after(Cursors.Cache.KEYS, OTHER, start);
    cursors.numbers().resume(CYCLE, _ -> {});

    assertThat(cursors.after(Cursors.Cache.KEYS, NAME, start)).isNotEqualTo(old);
  }

  /** Among so many random numbers of 30 bits, about 18 would be equal. */
  @Test
  void forgottenNumbersDoNotReturn() {
    Set<String> issued = new HashSet<>();
    for (int page = 0; page < 200_000; page++) {
      issued.add(cursors.after(Cursors.Cache.KEYS, NAME, start));
    }
    assertThat(issued.size()).isEqualTo(200_000);
  }

  @Test
  void counterIsStoredHalfAReserveBeforeItIsReached() {
    List<Long> stored = new ArrayList<>();
    CursorNumbers numbers = new CursorNumbers();
    numbers.resume(77, stored::add);
    long margin = Long.MAX_VALUE;
    for (int i = 0; i < 30_000; i++) {
      long count = numbers.next(new CursorNumbers.Share(5, 100));
      margin = Math.min(margin, stored.getLast() - count);
    }
    assertThat(margin).isGreaterThanOrEqualTo(CursorNumbers.RESERVE / 2);
    assertThat(stored).hasSize(6);
  }

  @Test
  void numberThatTwoNodesHaveIssuedKeepsTheLowerName() {
    for (List<Bytes> names : List.of(List.of(NAME, OTHER), List.of(OTHER, NAME))) {
      String cursor = cursors.after(Cursors.Cache.KEYS, names.getFirst(), start);
      cursors.copy(
          new Cursors.Entry(
              Cursors.Cache.KEYS, Long.parseLong(cursor), new Cursors.Place(names.getLast(), 1)));
      assertThat(resolve(cursor).after()).contains(NAME);
    }
  }

  @Test
  void cursorOfAnEarlierReleaseContinues() {
    cursors.copy(new Cursors.Entry(Cursors.Cache.KEYS, 9232063040072L, new Cursors.Place(NAME, 7)));

    assertThat(resolve("9232063040072"))
        .isEqualTo(new Cursors.Position(Optional.of(NAME), 7, false, Optional.empty()));
  }

  @Test
  void slowScanStartsAgainOnlyOnceAmongScansThatEvictEveryCursor() {
    Cursors ofScript = cursors.unreported(_ -> {});
    List<Integer> pages = new ArrayList<>();
    String cursor = "0";
    for (int step = 0; step < 5; step++) {
      Cursors.Position from = resolve(cursor);
      int page = from.after().map(name -> Integer.parseInt(name.utf8())).orElse(0) + 1;
      pages.add(page);
      cursor = ofScript.after(Cursors.Cache.KEYS, Bytes.utf8("" + page), from);
      for (int other = 0; other < 50; other++) {
        resolve(ofScript.after(Cursors.Cache.KEYS, Bytes.utf8("" + other), start));
        cursors.after(Cursors.Cache.KEYS, NAME, start);
        cursors.after(Cursors.Cache.ELEMENTS, NAME, start);
      }
    }
    assertThat(pages).containsExactly(1, 1, 2, 3, 4);
  }

  private Cursors.Position resolve(String cursor) {
    return cursors.resolve(Bytes.utf8(cursor));
  }
}
