package dev.memdi.command.geo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SearchAreaTest {
  @Test
  void exactlyOneCellHasEachPlaceOfAnAreaAlsoAtThePolesAndAt180Degrees() {
    Random random = new Random(1);
    int inside = 0;
    for (int i = 0; i < 1500; i++) {
      Place centre = new Place(nearEdge(random, 180), nearEdge(random, Place.MAX_LATITUDE));
      boolean isBox = random.nextBoolean();
      double width = Math.pow(10, random.nextDouble(-1, 7.5));
      double height = isBox ? width * Math.pow(10, random.nextDouble(-1, 1)) : width;
      SearchArea area = new SearchArea(centre, isBox, width, height);
      List<SearchArea.Cells> cells = area.cells();
      for (int j = 0; j < 100; j++) {
        double longitude =
            centre.longitude() + random.nextDouble(-1, 1) * width / (j % 2 == 0 ? 8e3 : 9e4);
        double latitude = centre.latitude() + random.nextDouble(-1, 1) * height / 1e5;
        long score = new Place(j == 0 ? 180 : Math.IEEEremainder(longitude, 360), latitude).score();
        if (!Double.isNaN(area.metersTo(Place.of((double) score)))) {
          inside++;
          double cosine = StrictMath.cos(Place.radians(centre.latitude()));
          assertThat(area.isFar(Place.of((double) score), cosine)).isFalse();
          assertThat(
                  cells.stream().filter(each -> each.min() <= score && score < each.max()).count())
              .as("score %d in %s", score, area)
              .isOne();
        }
      }
    }
    assertThat(inside).isGreaterThan(30_000);
  }

  @Test
  void smallAreaAt180DegreesHasFewScores() {
    List<SearchArea.Cells> cells = new SearchArea(new Place(180, 60), false, 1000, 1000).cells();

    double share = cells.stream().mapToLong(each -> each.max() - each.min()).sum() / 0x1p52;

    assertThat(share).as("the circle has 1.3e-8 of all scores").isLessThan(1e-7);
  }

  private static double nearEdge(Random random, double max) {
    double distance = random.nextInt(8) == 0 ? 0 : max * Math.pow(random.nextDouble(), 4);
    return (max - distance) * (random.nextBoolean() ? 1 : -1);
  }
}
