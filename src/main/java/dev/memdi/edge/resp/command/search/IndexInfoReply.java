package dev.memdi.edge.resp.command.search;

import static dev.memdi.api.ReplyValue.array;
import static dev.memdi.api.ReplyValue.bulk;
import static dev.memdi.api.ReplyValue.integer;
import static dev.memdi.api.ReplyValue.text;
import static dev.memdi.edge.resp.command.search.SearchReplies.bulks;
import static dev.memdi.edge.resp.command.search.SearchReplies.map;

import dev.memdi.api.ReplyValue;
import dev.memdi.command.Doubles;
import dev.memdi.search.DocumentDefaults;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.Language;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.VectorOptions;
import dev.memdi.search.shard.IndexAnswer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The reply of {@code FT.INFO}. node-redis 4 reads it by position up to the stop words, so the
 * figures of Redis' own structures keep their places, with the value 0.
 */
final class IndexInfoReply {

  private static final ReplyValue NO_COUNT = integer(0);
  private static final ReplyValue NO_SIZE = Doubles.reply(0);
  private static final double MIB = 1 << 20;

  private IndexInfoReply() {}

  static ReplyValue of(IndexAnswer.Info info, int version) {
    StoredIndex stored = StoredIndex.decode(info.definition());
    IndexDefinition index = stored.definition();
    Map<String, ReplyValue> reply = new LinkedHashMap<>();
    reply.put("index_name", bulk(index.name()));
    reply.put("index_options", array(index.tunings().stream().map(it -> text(it.name())).toList()));
    reply.put("index_definition", definition(index));
    reply.put(
        "attributes",
        array(
            index.fields().stream()
                .map(field -> attribute(field, index.isJson(), version))
                .toList()));
    reply.putAll(each(integer(info.documents()), "num_docs max_doc_id"));
    reply.putAll(each(NO_COUNT, "num_terms num_records"));
    reply.putAll(each(NO_SIZE, "inverted_sz_mb vector_index_sz_mb"));
    reply.put("total_inverted_index_blocks", NO_COUNT);
    reply.putAll(each(NO_SIZE, "offset_vectors_sz_mb doc_table_size_mb sortable_values_size_mb"));
    reply.putAll(each(NO_SIZE, "key_table_size_mb records_per_doc_avg bytes_per_record_avg"));
    reply.putAll(each(NO_SIZE, "offsets_per_term_avg offset_bits_per_record_avg"));
    reply.put("hash_indexing_failures", integer(info.failures()));
    reply.put("indexing", integer(info.progress() < 1 && info.failure().isEmpty() ? 1 : 0));
    reply.put("percent_indexed", Doubles.reply(info.progress()));
    reply.put(
        "gc_stats",
        map(
            each(
                NO_SIZE,
                "bytes_collected total_ms_run total_cycles average_cycle_time_ms last_run_time_ms"
                    + " gc_numeric_trees_missed gc_blocks_denied")));
    reply.put(
        "cursor_stats", map(each(NO_COUNT, "global_idle global_total index_capacity index_total")));
    if (!index.hasDefaultStopWords()) {
      reply.put("stopwords_list", array(bulks(index.stopWords())));
    }
    reply.put("total_indexing_time", NO_SIZE);
    reply.put("total_index_memory_sz_mb", Doubles.reply(info.bytes() / MIB));
    reply.putAll(each(NO_COUNT, "number_of_uses cleaning"));
    reply.put("Index Errors", errors(info));
    reply.put("aliases", array(bulks(stored.aliases())));
    reply.putAll(each(NO_SIZE, "geoshapes_sz_mb tag_overhead_sz_mb text_overhead_sz_mb"));
    return map(reply);
  }

  private static Map<String, ReplyValue> each(ReplyValue value, String names) {
    Map<String, ReplyValue> entries = new LinkedHashMap<>();
    for (String name : names.split(" ", -1)) {
      entries.put(name, value);
    }
    return entries;
  }

  private static ReplyValue definition(IndexDefinition index) {
    Map<String, ReplyValue> entries = new LinkedHashMap<>();
    entries.put("key_type", text(index.isJson() ? "JSON" : "HASH"));
    entries.put("prefixes", array(bulks(index.prefixes())));
    index.filter().ifPresent(expression -> entries.put("filter", bulk(expression)));
    DocumentDefaults defaults = index.defaults();
    if (defaults.language() != Language.ENGLISH) {
      entries.put("default_language", text(defaults.language().text()));
    }
    defaults.languageField().ifPresent(field -> entries.put("language_field", bulk(field)));
    entries.put("default_score", Doubles.reply(defaults.score()));
    defaults.scoreField().ifPresent(field -> entries.put("score_field", bulk(field)));
    return map(entries);
  }

  private static ReplyValue attribute(IndexField field, boolean isJson, int version) {
    Map<String, ReplyValue> entries = new LinkedHashMap<>();
    entries.put("identifier", bulk(field.identifier()));
    entries.put("attribute", bulk(field.name()));
    entries.put("type", text(field.type().name()));
    switch (field.type()) {
      case TEXT -> entries.put("WEIGHT", Doubles.reply(field.weight()));
      case TAG -> entries.put("SEPARATOR", bulk(field.separator()));
      case VECTOR -> addVector(field.vector(), entries);
      case NUMERIC, GEO -> {}
    }
    Set<IndexField.Flag> shown = new TreeSet<>(field.flags());
    if (field.has(IndexField.Flag.SORTABLE)
        && (isJson || field.type() == IndexField.Type.NUMERIC)) {
      shown.add(IndexField.Flag.UNF); // such values are never normalized
    }
    List<ReplyValue> flags = shown.stream().map(flag -> text(flag.name())).toList();
    if (version == 2) {
      return array(Stream.concat(SearchReplies.pairs(entries).stream(), flags.stream()).toList());
    }
    entries.put("flags", array(flags));
    return map(entries);
  }

  private static void addVector(VectorOptions vector, Map<String, ReplyValue> entries) {
    entries.put("algorithm", text(vector.algorithm().name()));
    entries.put("data_type", text(vector.type().name()));
    entries.put("dim", integer(vector.dimensions()));
    entries.put("distance_metric", text(vector.metric().name()));
    if (vector.algorithm() == VectorOptions.Algorithm.HNSW) {
      entries.put("M", integer(vector.m()));
      entries.put("ef_construction", integer(vector.efConstruction()));
    }
  }

  private static ReplyValue errors(IndexAnswer.Info info) {
    boolean hasNone = info.lastError().isEmpty();
    Map<String, ReplyValue> entries = new LinkedHashMap<>();
    entries.put("indexing failures", integer(info.failures()));
    entries.put("last indexing error", text(hasNone ? "N/A" : info.lastError()));
    entries.put("last indexing error key", hasNone ? text("N/A") : bulk(info.lastErrorKey()));
    entries.put(
        "background indexing status", text(info.failure().isEmpty() ? "OK" : info.failure()));
    return map(entries);
  }
}
