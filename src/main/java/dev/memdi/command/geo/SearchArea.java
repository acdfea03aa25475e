package dev.memdi.command.geo;

import static dev.memdi.command.geo.Place.EARTH_RADIUS_METERS;
import static dev.memdi.command.geo.Place.MAX_LATITUDE;
import static dev.memdi.command.geo.Place.MAX_LONGITUDE;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A circle or a box, and the cells of scores that cover it.
 *
 * @param halfWidth in meters; the radius of a circle
 * @param halfHeight in meters; the radius of a circle
 */
record SearchArea(Place centre, boolean isBox, double halfWidth, double halfHeight) {
  /** More cells fit the area better, but each costs a search in the tree. */
  private static final int MAX_CELLS = 16;

  /** In degrees; more than all rounding errors. */
  private static final double MARGIN = 1e-6;

  /** Above this, an arcsine is too sensitive to rounding. */
  private static final double MAX_SINE = 0.999;

  /** The scores from {@code min} on and below {@code max}. */
  record Cells(long min, long max) {}

  /** Columns or rows, both inclusive. */
  private record Band(long first, long last) {
    static Band of(double from, double to, double most) {
      return new Band(Place.index(from, most), Place.index(to, most));
    }

    long count(int shift) {
      return (last >> shift) - (first >> shift) + 1;
    }
  }

  /** The distance from the centre in meters; NaN for a place outside. */
  double metersTo(Place place) {
    if (isBox) {
      boolean isInside =
          place.metersToLatitudeOf(centre) <= halfHeight
              && place.metersTo(new Place(centre.longitude(), place.latitude())) <= halfWidth;
      return isInside ? centre.metersTo(place) : Double.NaN;
    }
    double meters = centre.metersTo(place);
    return meters <= halfWidth ? meters : Double.NaN;
  }

  /**
   * Whether a lower bound of the haversine shows a place to be outside a circle. Most places in the
   * cells are, and need no trigonometry. {@code cosine} is that of the centre's latitude.
   */
  boolean isFar(Place place, double cosine) {
    double along = Math.abs(Place.radians(place.latitude()) - Place.radians(centre.latitude()));
    double across = Math.abs(Place.radians(place.longitude()) - Place.radians(centre.longitude()));
    double cosines = cosine * Math.max(0, cosine - along);
    double least = belowHaversine(along) + cosines * belowHaversine(across);
    double most = halfWidth / (2 * EARTH_RADIUS_METERS);
    return !isBox && least > 1.001 * most * most;
  }

  private static double belowHaversine(double angle) {
    double sine = Math.max(0, angle / 2 - angle * angle * angle / 48);
    return sine * sine;
  }

  /** Ranges of scores that do not overlap. Those in the centre's hemisphere come first. */
  List<Cells> cells() {
    double height = StrictMath.toDegrees(halfHeight / EARTH_RADIUS_METERS) + MARGIN;
    Band rows = Band.of(centre.latitude() - height, centre.latitude() + height, MAX_LATITUDE);
    List<Band> columns = columns(longitudes(Math.abs(centre.latitude()) + height) + MARGIN);
    return cells(rows, columns, centre);
  }

  /** The cells of the smallest rectangle in degrees that has these places. */
  static List<Cells> cellsAround(List<Place> places) {
    var rows = places.stream().mapToDouble(Place::latitude).summaryStatistics();
    var columns = places.stream().mapToDouble(Place::longitude).summaryStatistics();
    return cells(
        Band.of(rows.getMin() - MARGIN, rows.getMax() + MARGIN, MAX_LATITUDE),
        List.of(Band.of(columns.getMin() - MARGIN, columns.getMax() + MARGIN, MAX_LONGITUDE)),
        places.getFirst());
  }

  private static List<Cells> cells(Band rows, List<Band> columns, Place centre) {
    int shift = 1; // the bounds of smaller cells at 180 degrees do not fit into a double
    while (rows.count(shift) * count(columns, shift) > MAX_CELLS) {
      shift++;
    }
    long hemisphere = centre.score() & (1L << (2 * Place.BITS - 1));
    Set<Long> starts = new TreeSet<>(Comparator.comparingLong(start -> start ^ hemisphere));
    for (Band band : columns) {
      for (long column = band.first >> shift; column <= band.last >> shift; column++) {
        for (long row = rows.first >> shift; row <= rows.last >> shift; row++) {
          starts.add(Place.cell(column << shift, row << shift));
        }
      }
    }
    List<Cells> cells = new ArrayList<>();
    for (long start : starts) {
      boolean continues = !cells.isEmpty() && cells.getLast().max == start;
      long min = continues ? cells.removeLast().min : start;
      cells.add(new Cells(min, start + (1L << (2 * shift))));
    }
    return cells;
  }

  /** The degrees that the area reaches to the east and to the west, up to its highest latitude. */
  private double longitudes(double highest) {
    double angle = halfWidth / EARTH_RADIUS_METERS / (isBox ? 2 : 1);
    double latitude = isBox ? Math.min(highest, MAX_LATITUDE) : centre.latitude();
    double sine =
        StrictMath.sin(Math.min(angle, Math.PI / 2)) / StrictMath.cos(Place.radians(latitude));
    // A circle that contains a pole has a sine of at least 1.
    return sine > MAX_SINE
        ? MAX_LONGITUDE
        : StrictMath.toDegrees(StrictMath.asin(sine)) * (isBox ? 2 : 1);
  }

  /** Two bands if the area crosses 180 degrees. */
  private List<Band> columns(double reach) {
    double west = centre.longitude() - reach;
    double east = centre.longitude() + reach;
    Band near = Band.of(west, east, MAX_LONGITUDE);
    if (west > -MAX_LONGITUDE && east < MAX_LONGITUDE) {
      return List.of(near);
    }
    double turn = west <= -MAX_LONGITUDE ? 360 : -360;
    return List.of(near, Band.of(west + turn, east + turn, MAX_LONGITUDE));
  }

  private static long count(List<Band> bands, int shift) {
    return bands.stream().mapToLong(band -> band.count(shift)).sum();
  }
}
