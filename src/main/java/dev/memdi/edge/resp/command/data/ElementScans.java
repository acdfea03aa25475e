package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.sortedset.Scores;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Cursors;
import dev.memdi.edge.resp.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Scans of collections. Their cursors belong to the node that returned them. */
public final class ElementScans {
  /** Smaller collections are scanned at once, as Redis does, and clients may rely on it. */
  private static final int SMALL = 128;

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
    if (!call.allowsCollections()
        || (type.needsCommands() && !call.leadersHave(ClusterView.Node.COMMANDS))) {
      throw call.unsupported();
    }
    Cursors cursors = call.backend().cursors();
    Optional<Bytes> after = cursors.resolve(call.word(2));
    ScanOptions options = ScanOptions.parse(call, 3);
    long count = Math.max(options.count(), SMALL);
    int limit = (int) Math.min(count, call.backend().settings().limits().scan());
    return Plan.one(
        new Step.Inspect(
            new Operation.Elements(call.key(1), type, new ElementQuery.Page(after, limit))),
        answers -> {
          List<Element> page = answers.elements(0);
          String next = answers.hasMore(0) ? cursors.afterElement(page.getLast().name()) : "0";
          List<ReplyValue> replies = new ArrayList<>();
          for (Element element : page) {
            if (options.match().matches(element.name())) {
              replies.add(ReplyValue.bulk(element.name()));
              if (type != CollectionType.SET && options.withValues()) {
                Bytes value = element.value();
                replies.add(
                    ReplyValue.bulk(
                        type == CollectionType.SORTED_SET ? Scores.text(value) : value));
              }
            }
          }
          return ReplyValue.array(ReplyValue.text(next), ReplyValue.array(replies));
        });
  }
}
