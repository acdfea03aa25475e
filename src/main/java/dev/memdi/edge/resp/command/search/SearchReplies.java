package dev.memdi.edge.resp.command.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Doubles;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexAnswer.Hits;
import dev.memdi.search.shard.IndexRequest.Content;
import dev.memdi.search.shard.SearchOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The results of a query: a flat array in version 2 of the protocol, and a map in version 3. */
final class SearchReplies {

  private SearchReplies() {}

  static ReplyValue hits(Hits found, SearchOptions options, int version) {
    List<ReplyValue> results = new ArrayList<>();
    for (Hit hit : found.hits()) {
      if (version == 2) {
        visitParts(hit, options, (_, part) -> results.add(part));
      } else {
        Map<String, ReplyValue> parts = new LinkedHashMap<>();
        visitParts(hit, options, parts::put);
        parts.put("values", ReplyValue.array());
        results.add(map(parts));
      }
    }
    return results(found.total(), results, version);
  }

  private static void visitParts(
      Hit hit, SearchOptions options, BiConsumer<String, ReplyValue> visitor) {
    Content content = options.search().content();
    visitor.accept("id", ReplyValue.bulk(hit.key().bytes()));
    if (content.scores()) {
      visitor.accept("score", Doubles.reply(hit.score()));
    }
    if (options.payloads()) {
      visitor.accept("payload", ReplyValue.NULL);
    }
    if (content.hasFields()) {
      visitor.accept("extra_attributes", ReplyValue.map(bulks(hit.fields())));
    }
  }

  static ReplyValue results(long total, List<ReplyValue> results, int version) {
    if (version == 2) {
      List<ReplyValue> flat = new ArrayList<>(results);
      flat.addFirst(ReplyValue.integer(total));
      return ReplyValue.array(flat);
    }
    Map<String, ReplyValue> reply = new LinkedHashMap<>();
    reply.put("attributes", ReplyValue.array());
    reply.put("format", ReplyValue.text("STRING"));
    reply.put("results", ReplyValue.array(results));
    reply.put("total_results", ReplyValue.integer(total));
    reply.put("warning", ReplyValue.array());
    return map(reply);
  }

  static ReplyValue map(Map<String, ReplyValue> entries) {
    return ReplyValue.map(pairs(entries));
  }

  static List<ReplyValue> pairs(Map<String, ReplyValue> entries) {
    List<ReplyValue> items = new ArrayList<>(2 * entries.size());
    entries.forEach((name, value) -> {
      items.add(new ReplyValue.Simple(name));
      items.add(value);
    });
    return items;
  }

  static List<ReplyValue> bulks(Collection<Bytes> values) {
    List<ReplyValue> items = new ArrayList<>(values.size());
    values.forEach(value -> items.add(ReplyValue.bulk(value)));
    return items;
  }
}
