package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.command.scan.ScanOptions;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Cursors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.routing.FeatureCheck;
import java.util.List;
import java.util.Optional;

/** Scans of collections. Their cursors belong to the node that returned them. */
public final class ElementScans {
  private ElementScans() {}

  public static List<CommandRow> rows() {
    return List.of(
        read("hscan", -3, call -> scan(call, CollectionType.HASH)).group("hash", Category.HASH),
        read("sscan", -3, call -> scan(call, CollectionType.SET)).group("set", Category.SET),
        read("zscan", -3, call -> scan(call, CollectionType.SORTED_SET))
            .group("sorted-set", Category.SORTEDSET));
  }

  /** Replies with a page of elements and a cursor for the next one. */
  private static Plan scan(Call call, CollectionType type) {
    call.require(FeatureCheck.needed(type));
    Cursors cursors = call.backend().cursors();
    Optional<Bytes> after = cursors.resolve(call.word(2));
    ScanOptions options = ScanOptions.parse(call.in(), 3);
    return Plan.one(
        options.page(call.key(1), type, after, call.backend().settings().limits().scan()),
        answers -> options.reply(type, answers, cursors::afterElement));
  }
}
