package dev.memdi.command.geo;

import java.util.List;

/** The area of {@code BYPOLYGON}. As in Valkey, its edges are straight in degrees. */
record Polygon(List<Place> vertices) {
  /** The direction of the sum of the vertices as vectors. Distances are measured from it. */
  Place centroid() {
    double x = 0;
    double y = 0;
    double z = 0;
    for (Place vertex : vertices) {
      double fromAxis = StrictMath.cos(Place.radians(vertex.latitude()));
      x += fromAxis * StrictMath.cos(Place.radians(vertex.longitude()));
      y += fromAxis * StrictMath.sin(Place.radians(vertex.longitude()));
      z += StrictMath.sin(Place.radians(vertex.latitude()));
    }
    return new Place(
        StrictMath.atan2(y, x) / Place.radians(1),
        StrictMath.atan2(z, StrictMath.sqrt(x * x + y * y)) / Place.radians(1));
  }

  /** The even-odd rule: a place is inside if an odd number of edges pass it in the east. */
  boolean contains(Place place) {
    int edges = 0;
    for (int at = 0; at < vertices.size(); at++) {
      Place one = vertices.get(at);
      Place next = vertices.get((at + 1) % vertices.size());
      edges += passesEastOf(place, one, next) || passesEastOf(place, next, one) ? 1 : 0;
    }
    return edges % 2 == 1;
  }

  /** An edge has its southern end and lacks its northern one, so no vertex counts twice. */
  private static boolean passesEastOf(Place place, Place south, Place north) {
    double below = place.latitude() - south.latitude();
    double above = north.latitude() - place.latitude();
    return below >= 0
        && above > 0
        && (south.longitude() - place.longitude()) * above
                + (north.longitude() - place.longitude()) * below
            > 0;
  }

  List<SearchArea.Cells> cells() {
    return SearchArea.cellsAround(vertices);
  }
}
