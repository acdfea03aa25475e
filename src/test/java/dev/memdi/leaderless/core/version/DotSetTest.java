package dev.memdi.leaderless.core.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.leaderless.core.TestValues;
import dev.memdi.testing.TestProfile;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DotSetTest {
  private static final int MAX = 12;

  private record Both(DotSet dots, Set<Dot> plain) {}

  private static Both random(SplittableRandom random) {
    DotSet dots = DotSet.NONE;
    Set<Dot> plain = new HashSet<>();
    for (int i = random.nextInt(8); i > 0; i--) {
      long writer = random.nextInt(3) - 1;
      long first = 1 + random.nextInt(MAX);
      long last = Math.min(MAX, first + random.nextInt(4));
      dots = dots.union(DotSet.ofRun(writer, first, last));
      for (long count = first; count <= last; count++) {
        plain.add(new Dot(writer, count));
      }
    }
    return new Both(dots, plain);
  }

  @Test
  void setsBehaveLikePlainOnes() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < TestProfile.count(2_000, 20_000); i++) {
      Both a = random(random);
      Both b = random(random);
      assertSame(a.dots(), a.plain());
      Set<Dot> union = new HashSet<>(a.plain());
      union.addAll(b.plain());
      assertSame(a.dots().union(b.dots()), union);
      Set<Dot> rest = new HashSet<>(a.plain());
      rest.removeAll(b.plain());
      assertSame(a.dots().without(b.dots()), rest);
      Set<Dot> common = new HashSet<>(a.plain());
      common.retainAll(b.plain());
      assertSame(a.dots().intersect(b.dots()), common);
      assertThat(a.dots().containsAll(b.dots())).isEqualTo(a.plain().containsAll(b.plain()));
      assertThat(a.dots().equals(b.dots())).isEqualTo(a.plain().equals(b.plain()));
    }
  }

  /** Set operations skip ahead in growing steps where the other set has no writers. */
  @Test
  void setsOfManyWritersBehaveLikePlainOnes() {
    SplittableRandom random = new SplittableRandom(2);
    for (int i = 0; i < 5_000; i++) {
      Both a = ofWriters(random, 1 << random.nextInt(7));
      Both b = ofWriters(random, 1 << random.nextInt(7));
      Set<Dot> union = new HashSet<>(a.plain());
      union.addAll(b.plain());
      assertThat(dots(a.dots().union(b.dots()))).isEqualTo(union);
      Set<Dot> rest = new HashSet<>(a.plain());
      rest.removeAll(b.plain());
      assertThat(dots(a.dots().without(b.dots()))).isEqualTo(rest);
      assertThat(a.dots().containsAll(b.dots())).isEqualTo(a.plain().containsAll(b.plain()));
    }
  }

  private static Both ofWriters(SplittableRandom random, int max) {
    DotSet dots = DotSet.NONE;
    Set<Dot> plain = new HashSet<>();
    for (int i = random.nextInt(max + 1); i > 0; i--) {
      Dot dot = new Dot(random.nextInt(100), 1 + random.nextInt(2));
      dots = dots.union(dot);
      plain.add(dot);
    }
    return new Both(dots, plain);
  }

  private static Set<Dot> dots(DotSet set) {
    Set<Dot> dots = new HashSet<>();
    set.forEachRun((writer, first, last) -> {
      for (long count = first; count <= last; count++) {
        dots.add(new Dot(writer, count));
      }
    });
    return dots;
  }

  private static void assertSame(DotSet dots, Set<Dot> plain) {
    assertThat(TestValues.count(dots)).isEqualTo(plain.size());
    assertThat(dots.isEmpty()).isEqualTo(plain.isEmpty());
    for (long writer = -1; writer <= 1; writer++) {
      for (long count = 1; count <= MAX + 4; count++) {
        Dot dot = new Dot(writer, count);
        assertThat(dots.contains(dot)).isEqualTo(plain.contains(dot));
      }
    }
    DotSet[] again = {DotSet.NONE};
    dots.forEachRun(
        (writer, first, last) -> again[0] = again[0].union(DotSet.ofRun(writer, first, last)));
    assertThat(again[0]).isEqualTo(dots).hasSameHashCodeAs(dots);
  }

  @Test
  void runsAreShown() {
    DotSet dots = DotSet.ofRun(0xb, 1, 812).union(DotSet.ofRun(0xc, 1, 2)).union(new Dot(0xc, 4));
    assertThat(dots).hasToString("b:1-812 c:1-2,4");
    assertThatThrownBy(() -> DotSet.ofRun(1, 0, 3)).isInstanceOf(IllegalArgumentException.class);
  }
}
