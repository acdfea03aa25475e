package dev.memdi.command.geo;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.Sorting;
import dev.memdi.command.sortedset.Scored;
import dev.memdi.command.sortedset.ScoredList;
import dev.memdi.command.sortedset.SortedSetView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/** One search for the members in an area: {@code GEOSEARCH}, {@code GEORADIUS} and their kin. */
final class GeoSearch {
  /** The work for the distance of a place, and for printing its details. */
  private static final int DISTANCE_WORK = 1;

  private static final int DETAILS_WORK = 2;
  private static final int VERTICES_PER_UNIT_OF_WORK = 32;

  private final Arguments in;
  private final Keys keys;
  private final SortedSetView set;
  private final ScoredList hits = new ScoredList();
  private Place centre = new Place(0, 0);
  private String from = ""; // the option that gave the centre
  private String by = ""; // the option that gave the size
  private @Nullable Polygon polygon;
  private double halfWidth;
  private double halfHeight;
  private double metersPerUnit = 1;
  private int direction; // 1 is nearest first, and -1 farthest first
  private long count;
  private boolean takesAny;
  private boolean withDistance;
  private boolean withScore;
  private boolean withPlace;
  private int target; // the position of the key to store in; 0 if there is none
  private boolean storesDistance;

  private GeoSearch(Arguments in, Keys keys, int source) {
    this.in = in;
    this.keys = keys;
    this.set = new SortedSetView(keys, in.key(source));
  }

  /** {@code GEORADIUS} and {@code GEORADIUSBYMEMBER}. */
  static DataCommand.Action radius(boolean byMember, boolean mayStore) {
    return (in, keys) -> {
      GeoSearch search = new GeoSearch(in, keys, 1);
      int size = byMember ? search.fromMember(2) : search.fromPlace(2);
      int at = byMember && !search.set.exists() ? size + 2 : search.byRadius(size);
      while (at < in.size()) {
        if (mayStore && isStore(in.all(), at)) {
          search.storesDistance = in.option(at).equals("STOREDIST");
          search.target = at + 1;
          at += 2;
        } else {
          at = search.option(at);
        }
      }
      search.checkStore("STORE option in GEORADIUS");
      return search.run(Cause.GEORADIUSSTORE);
    };
  }

  /** The keys of a radius command whose options start there. Its last {@code STORE} counts. */
  static KeySpec radiusKeys(int options) {
    return KeySpec.at(1, KeySpec.Access.READ)
        .then(
            KeySpec.movable(arguments -> {
              List<KeySpec.Use> last = List.of();
              int at = options;
              while (at < arguments.size()) {
                if (isStore(arguments, at++)) {
                  last = List.of(new KeySpec.Use(at++, KeySpec.Access.WRITE));
                }
              }
              return last;
            }));
  }

  private static boolean isStore(List<Bytes> arguments, int at) {
    String option = Arguments.latin1(arguments.get(at));
    return at + 1 < arguments.size()
        && (option.equalsIgnoreCase("STORE") || option.equalsIgnoreCase("STOREDIST"));
  }

  /** {@code GEOSEARCH} and {@code GEOSEARCHSTORE}. */
  static ReplyValue search(Arguments in, Keys keys, boolean stores) {
    int at = stores ? 2 : 1;
    GeoSearch search = new GeoSearch(in, keys, at++);
    search.target = stores ? 1 : 0;
    while (at < in.size()) {
      at = search.searchOption(at);
    }
    search.checkStore("GEOSEARCHSTORE");
    if (search.from.isEmpty() || search.by.isEmpty()) {
      String choice = search.from.isEmpty() ? "FROMMEMBER or FROMLONLAT" : "BYRADIUS and BYBOX";
      throw new CommandException(
          "ERR exactly one of "
              + choice
              + " can be specified for "
              + Arguments.latin1(in.argument(0)));
    }
    return search.run(Cause.GEOSEARCHSTORE);
  }

  /**
   * Parses an option of {@code GEOSEARCH}. All parsers return the position of the next argument.
   */
  private int searchOption(int at) {
    String option = in.option(at);
    int left = in.size() - at - 1;
    if (option.equals("STOREDIST") && target != 0) {
      storesDistance = true;
      return at + 1;
    }
    if ((option.equals("FROMMEMBER") && left >= 1) || (option.equals("FROMLONLAT") && left >= 2)) {
      from = Arguments.exclusive(option, from);
      return option.equals("FROMMEMBER") ? fromMember(at + 1) : fromPlace(at + 1);
    }
    if ((option.equals("BYRADIUS") && left >= 2) || (option.equals("BYBOX") && left >= 3)) {
      by = Arguments.exclusive(option, by);
      return option.equals("BYBOX") ? byBox(at + 1) : byRadius(at + 1);
    }
    if (option.equals("BYPOLYGON") && left >= 2 && in.hasNewOptions()) {
      from = Arguments.exclusive(option, from);
      by = Arguments.exclusive(option, by);
      return byPolygon(at + 1);
    }
    return option(at);
  }

  private int option(int at) {
    switch (in.option(at)) {
      case "WITHDIST" -> withDistance = true;
      case "WITHHASH" -> withScore = true;
      case "WITHCOORD" -> withPlace = true;
      case "ANY" -> takesAny = true;
      case "ASC" -> direction = 1;
      case "DESC" -> direction = -1;
      case "COUNT" -> {
        count = in.atLeast(at + 1, 1, "ERR COUNT must be > 0");
        return at + 2;
      }
      default -> throw CommandException.syntax();
    }
    return at + 1;
  }

  private int fromPlace(int at) {
    centre = Place.parse(in, at);
    return at + 2;
  }

  private int fromMember(int at) {
    if (set.exists()) {
      double score = set.score(in.argument(at));
      if (Double.isNaN(score)) {
        throw new CommandException("ERR could not decode requested zset member");
      }
      centre = Place.of(score);
    }
    return at + 1;
  }

  private int byRadius(int at) {
    double radius = in.real(at, "ERR need numeric radius");
    if (radius < 0) {
      throw new CommandException("ERR radius cannot be negative");
    }
    metersPerUnit = Distances.metersPerUnit(in, at + 1);
    halfWidth = radius * metersPerUnit;
    halfHeight = halfWidth;
    return at + 2;
  }

  private int byBox(int at) {
    double width = in.real(at, "ERR need numeric width");
    double height = in.real(at + 1, "ERR need numeric height");
    if (width < 0 || height < 0) {
      throw new CommandException("ERR height or width cannot be negative");
    }
    metersPerUnit = Distances.metersPerUnit(in, at + 2);
    halfWidth = width * metersPerUnit / 2;
    halfHeight = height * metersPerUnit / 2;
    return at + 3;
  }

  private int byPolygon(int at) {
    long size = in.integer(at, 0, Integer.MAX_VALUE, "ERR invalid number of vertices");
    if (size < 3 || at + 2 * size >= in.size()) {
      throw new CommandException("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
    }
    List<Place> vertices = new ArrayList<>();
    while (vertices.size() < size) {
      vertices.add(Place.parse(in, at + 1 + 2 * vertices.size()));
    }
    polygon = new Polygon(vertices);
    centre = polygon.centroid();
    return at + 1 + 2 * vertices.size();
  }

  private boolean hasDetails() {
    return withDistance || withScore || withPlace;
  }

  private void checkStore(String subject) {
    if (target != 0 && hasDetails()) {
      throw new CommandException(
          "ERR " + subject + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
    }
  }

  private ReplyValue run(Cause cause) {
    if (takesAny && count == 0) {
      throw new CommandException("ERR the ANY argument requires COUNT argument");
    }
    double[] meters = find(takesAny ? count : Long.MAX_VALUE);
    int[] order = Sorting.indexes(hits.size());
    if (direction != 0 || (count != 0 && !takesAny)) {
      keys.spend(hits.size());
      Sorting.byNumber(order, hit -> direction < 0 ? -meters[hit] : meters[hit]);
    }
    int[] chosen = count != 0 && count < order.length ? Arrays.copyOf(order, (int) count) : order;
    if (target != 0) {
      List<Scored> stored = new ScoredList();
      for (int hit : chosen) {
        Scored place = hits.get(hit);
        stored.add(
            storesDistance ? new Scored(place.member(), meters[hit] / metersPerUnit) : place);
      }
      return SortedSetView.store(keys, in.key(target), stored, cause);
    }
    keys.spend(hasDetails() ? (long) DETAILS_WORK * chosen.length : 0);
    List<ReplyValue> replies = new PackedList<>();
    for (int hit : chosen) {
      replies.add(reply(hits.get(hit), meters[hit]));
    }
    return ReplyValue.array(replies);
  }

  /** Fills {@link #hits}, and returns their distances. */
  private double[] find(long max) {
    SearchArea area = new SearchArea(centre, by.equals("BYBOX"), halfWidth, halfHeight);
    double cosine = StrictMath.cos(Place.radians(centre.latitude()));
    DoubleStream.Builder distances = DoubleStream.builder();
    for (SearchArea.Cells cells : polygon == null ? area.cells() : polygon.cells()) {
      if (hits.size() == max) {
        break;
      }
      set.scan(
          (double) cells.min(),
          (double) cells.max(),
          (array, start, end, score) -> {
            keys.spend(DISTANCE_WORK);
            double meters = metersTo(area, cosine, Place.of(score));
            if (!Double.isNaN(meters)) {
              hits.add(new Scored(Bytes.copyOf(array, start, end), score));
              distances.add(meters);
            }
            return hits.size() < max;
          });
    }
    return distances.build().toArray();
  }

  /** NaN for a place outside. */
  private double metersTo(SearchArea area, double cosine, Place place) {
    if (polygon == null) {
      return area.isFar(place, cosine) ? Double.NaN : area.metersTo(place);
    }
    keys.spend(polygon.vertices().size() / VERTICES_PER_UNIT_OF_WORK);
    return polygon.contains(place) ? centre.metersTo(place) : Double.NaN;
  }

  private ReplyValue reply(Scored hit, double meters) {
    List<ReplyValue> items = new ArrayList<>();
    items.add(ReplyValue.bulk(hit.member()));
    if (withDistance) {
      items.add(Distances.reply(meters / metersPerUnit));
    }
    if (withScore) {
      items.add(ReplyValue.integer((long) hit.score()));
    }
    if (withPlace) {
      items.add(Place.of(hit.score()).reply());
    }
    return hasDetails() ? ReplyValue.array(items) : items.getFirst();
  }
}
