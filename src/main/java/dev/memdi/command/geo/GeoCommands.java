package dev.memdi.command.geo;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.write;

import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.sortedset.AddOptions;
import dev.memdi.command.sortedset.Scored;
import dev.memdi.command.sortedset.SortedSetView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Commands on places, such as {@code GEOADD}. */
public final class GeoCommands {
  private GeoCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        write("geoadd", -5, GeoCommands::add, "Adds places to a sorted set; NX, XX, CH").denyOom(),
        read(
            "geopos",
            -2,
            describing(Place::reply, ReplyValue.NULL_ARRAY),
            "Returns the longitudes and latitudes of members"),
        read(
            "geohash",
            -2,
            describing(place -> ReplyValue.text(place.geohash()), ReplyValue.NULL),
            "Returns the geohashes of members"),
        read("geodist", -4, GeoCommands::distance, "Returns the distance between two members"),
        read(
            "geosearch",
            -7,
            (in, keys) -> GeoSearch.search(in, keys, false),
            "Returns the members in a circle, a box or a polygon"),
        write(
                "geosearchstore",
                -8,
                (in, keys) -> GeoSearch.search(in, keys, true),
                "Stores the result of GEOSEARCH in a key; STOREDIST")
            .keys(KeySpec.at(1, KeySpec.Access.WRITE).then(KeySpec.at(2, KeySpec.Access.READ)))
            .denyOom(),
        radius("georadius", false, true, "Returns or stores the members around a point"),
        radius("georadiusbymember", true, true, "Returns or stores the members around a member"),
        radius("georadius_ro", false, false, "The same as GEORADIUS, without STORE"),
        radius(
            "georadiusbymember_ro", true, false, "The same as GEORADIUSBYMEMBER, without STORE"));
  }

  private static DataCommand radius(String name, boolean byMember, boolean stores, String summary) {
    int options = byMember ? 5 : 6;
    DataCommand.Action action = GeoSearch.radius(byMember, stores);
    return stores
        ? write(name, -options, action, summary).keys(GeoSearch.radiusKeys(options)).denyOom()
        : read(name, -options, action, summary);
  }

  private static ReplyValue add(Arguments in, Keys keys) {
    AddOptions options = new AddOptions(in, false);
    int arguments = in.size() - options.end();
    if (arguments == 0 || arguments % 3 != 0 || options.hasNxAndXx()) {
      throw CommandException.syntax();
    }
    List<Scored> members = new ArrayList<>();
    for (int at = options.end(); at < in.size(); at += 3) {
      members.add(new Scored(in.argument(at + 2), (double) Place.parse(in, at).score()));
    }
    return options.add(new SortedSetView(keys, in.key(1)), members);
  }

  private static DataCommand.Action describing(
      Function<Place, ReplyValue> text, ReplyValue missing) {
    return (in, keys) -> {
      SortedSetView set = new SortedSetView(keys, in.key(1));
      List<ReplyValue> items = new ArrayList<>();
      for (int at = 2; at < in.size(); at++) {
        double score = set.score(in.argument(at));
        items.add(Double.isNaN(score) ? missing : text.apply(Place.of(score)));
      }
      return ReplyValue.array(items);
    };
  }

  private static ReplyValue distance(Arguments in, Keys keys) {
    in.expectEnd(5);
    double unit = in.size() == 5 ? Distances.metersPerUnit(in, 4) : 1;
    SortedSetView set = new SortedSetView(keys, in.key(1));
    double first = set.score(in.argument(2));
    double second = set.score(in.argument(3));
    return Double.isNaN(first) || Double.isNaN(second)
        ? ReplyValue.NULL
        : Distances.reply(Place.of(first).metersTo(Place.of(second)) / unit);
  }
}
