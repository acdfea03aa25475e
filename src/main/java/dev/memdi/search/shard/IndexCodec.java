package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.search.Language;
import dev.memdi.search.query.Proximity;
import dev.memdi.search.query.QueryModifiers;
import dev.memdi.search.shard.IndexAnswer.Header;
import dev.memdi.search.shard.IndexRequest.Content;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.QueryText;
import dev.memdi.search.shard.IndexRequest.Returned;
import dev.memdi.search.shard.IndexRequest.Scoring;
import dev.memdi.search.shard.IndexRequest.Search;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Encodes an {@link IndexRequest} as a fetch, and an {@link IndexAnswer} as its result. */
public final class IndexCodec {

  /** A fetch that asks for no rows begins with 0. Coordinators and resharding have lower tags. */
  private static final Bytes MARK = Bytes.wrap(new byte[] {0, 48});

  private static final int INFO = 0;
  private static final int TAGS = 1;
  private static final int SEARCH = 2;
  private static final int COUNTS = 3;
  private static final int FAILURE = 4;

  private static final int BY_RANK = 0;
  private static final int BY_FIELD = 1;
  private static final int BY_KEY = 2;

  /** By their codes. {@code BM25STD} has two, and is sent as 0. */
  private static final List<Scoring> SCORINGS =
      Stream.concat(Stream.of(Scoring.BM25STD), Stream.of(Scoring.values())).toList();

  private IndexCodec() {}

  public static boolean isRequest(Operation operation) {
    return operation instanceof Operation.Fetch(Bytes query) && query.startsWith(MARK);
  }

  public static Operation.Fetch toOperation(IndexRequest request) {
    ByteWriter out = new ByteWriter();
    out.putRaw(MARK.array(), 0, MARK.length());
    out.putBytes(request.index());
    out.putDuration(request.timeout());
    out.putVarint(request.maxBytes());
    switch (request.body()) {
      case IndexRequest.Info() -> out.putByte(INFO);
      case IndexRequest.TagValues(Bytes field) -> out.tag(TAGS).putBytes(field);
      case Search search -> {
        out.putByte(SEARCH);
        putSearch(search, out);
        if (search.hasNewOptions() || search.query().modifiers().language().isPresent()) {
          putNewOptions(search, out);
        }
      }
    }
    return new Operation.Fetch(out.toBytes());
  }

  /** The name in a request, without decoding its query. */
  public static Bytes indexOf(Operation.Fetch fetch) {
    ByteReader in = new ByteReader(fetch.query());
    in.skip(MARK.length());
    return in.takeBytes();
  }

  public static IndexRequest readRequest(Operation.Fetch fetch) {
    ByteReader in = new ByteReader(fetch.query());
    in.skip(MARK.length());
    return new IndexRequest(
        in.takeBytes(),
        in.takeDuration(),
        in.takeVarint(),
        switch (in.takeByte()) {
          case INFO -> new IndexRequest.Info();
          case TAGS -> new IndexRequest.TagValues(in.takeBytes());
          case SEARCH -> withNewOptions(takeSearch(in), in);
          default -> throw new MalformedBytesException("unknown request to an index");
        });
  }

  private static void putSearch(Search search, ByteWriter out) {
    QueryText query = search.query();
    out.putBytes(query.text());
    out.putMap(query.parameters(), out::putBytes, out::putBytes);
    out.putByte(query.dialect());
    out.putBoolean(query.verbatim());
    out.putByte(SCORINGS.indexOf(query.scoring()));
    switch (search.order()) {
      case Order.ByRank() -> out.putByte(BY_RANK);
      case Order.ByField(Bytes field, boolean descending) -> {
        out.putByte(BY_FIELD);
        out.putBytes(field);
        out.putBoolean(descending);
      }
      case Order.ByKey(Optional<Key> after) -> out.tag(BY_KEY).putOptional(after, out::putKey);
    }
    out.putInt(search.limit());
    Content content = search.content();
    out.putBoolean(content.scores());
    out.putBoolean(content.whole());
    out.putVarint(content.fields().size());
    for (Returned field : content.fields()) {
      out.putBytes(field.source());
      out.putBytes(field.name());
    }
    out.putInt(content.from());
    out.putInt(content.to());
    out.putOptional(search.counts(), counts -> putCounts(counts, out));
  }

  private static Search takeSearch(ByteReader in) {
    return new Search(
        new QueryText(
            in.takeBytes(),
            takeMap(in, in::takeBytes),
            in.takeByte(),
            in.takeBoolean(),
            in.takeOneOf(SCORINGS, "a scorer")),
        switch (in.takeByte()) {
          case BY_RANK -> new Order.ByRank();
          case BY_FIELD -> new Order.ByField(in.takeBytes(), in.takeBoolean());
          case BY_KEY -> new Order.ByKey(in.takeOptional(in::takeKey));
          default -> throw new MalformedBytesException("unknown order of a search");
        },
        in.takeInt(),
        new Content(
            in.takeBoolean(),
            in.takeBoolean(),
            in.takeList("fields", () -> new Returned(in.takeBytes(), in.takeBytes())),
            Optional.empty(),
            in.takeInt(),
            in.takeInt()),
        in.takeOptional(() -> takeCounts(in)));
  }

  /** The optional end of a search. */
  private static void putNewOptions(Search search, ByteWriter out) {
    QueryModifiers modifiers = search.query().modifiers();
    out.putLong(Double.doubleToLongBits(search.query().scoreDivisor()));
    out.putOptional(modifiers.language(), language -> out.putText(language.name()));
    out.putList(modifiers.fields(), out::putBytes);
    out.putList(modifiers.keys(), out::putBytes);
    out.putInt(modifiers.proximity().slop());
    out.putBoolean(modifiers.proximity().inOrder());
    out.putList(modifiers.filters(), out::putBytes);
    search.content().fields().forEach(field -> out.putBoolean(field.asArray()));
    out.putOptional(
        search.content().highlight(),
        highlight -> {
          out.putList(highlight.fields(), out::putBytes);
          out.putBytes(highlight.open());
          out.putBytes(highlight.close());
        });
  }

  private static Search withNewOptions(Search search, ByteReader in) {
    if (in.remaining() == 0) {
      return search;
    }
    QueryText old = search.query();
    double divisor = Double.longBitsToDouble(in.takeLong());
    var modifiers =
        new QueryModifiers(
            in.takeOptional(() ->
                Language.find(in.takeBytes())
                    .orElseThrow(() -> new MalformedBytesException("unknown language"))),
            in.takeList("fields", in::takeBytes),
            in.takeList("keys", in::takeBytes),
            new Proximity(in.takeInt(), in.takeBoolean()),
            in.takeList("filters", in::takeBytes));
    Content content = search.content();
    List<Returned> fields = new ArrayList<>();
    content
        .fields()
        .forEach(it -> fields.add(new Returned(it.source(), it.name(), in.takeBoolean())));
    Optional<IndexRequest.Highlight> highlight =
        in.takeOptional(() ->
            new IndexRequest.Highlight(
                in.takeList("fields", in::takeBytes), in.takeBytes(), in.takeBytes()));
    return search
        .with(
            new QueryText(
                old.text(),
                old.parameters(),
                old.dialect(),
                old.verbatim(),
                old.scoring(),
                divisor,
                modifiers))
        .with(
            new Content(
                content.scores(),
                content.whole(),
                fields,
                highlight,
                content.from(),
                content.to()));
  }

  public static Result toResult(IndexAnswer answer) {
    ByteWriter out = ByteWriter.inPieces(256);
    out.putOptional(answer.header(), header -> putHeader(header, out));
    switch (answer.body()) {
      case IndexAnswer.Info info -> {
        out.putByte(INFO);
        out.putBytes(info.definition());
        out.putVarint(info.documents());
        out.putVarint(info.failures());
        out.putVarint(info.bytes());
        out.putLong(Double.doubleToLongBits(info.progress()));
        out.putText(info.lastError());
        out.putBytes(info.lastErrorKey());
        out.putText(info.failure());
      }
      case IndexAnswer.Tags(List<Bytes> values) -> out.tag(TAGS).putList(values, out::putBytes);
      case IndexAnswer.Hits(long total, int nearest, List<Hit> hits) -> {
        out.putByte(SEARCH);
        out.putVarint(total);
        out.putInt(nearest);
        out.putList(hits, hit -> putHit(hit, out));
      }
      case WordCounts counts -> {
        out.putByte(COUNTS);
        putCounts(counts, out);
      }
      case IndexAnswer.Failure(String line) -> out.tag(FAILURE).putText(line);
    }
    return new Result.Replied(ReplyValue.bulk(out.toBytes()));
  }

  /** The encoded answer in a result of {@link #toResult}. */
  public static Bytes encodedIn(Result result) {
    if (result instanceof Result.Replied(ReplyValue.Bulk(Bytes bytes))) {
      return bytes;
    }
    throw new MalformedBytesException("not the answer of an index");
  }

  public static IndexAnswer readAnswer(Result result) {
    ByteReader in = new ByteReader(encodedIn(result));
    return new IndexAnswer(
        in.takeOptional(() -> takeHeader(in)),
        switch (in.takeByte()) {
          case INFO ->
              new IndexAnswer.Info(
                  in.takeBytes(),
                  in.takeVarint(),
                  in.takeVarint(),
                  in.takeVarint(),
                  Double.longBitsToDouble(in.takeLong()),
                  in.takeText(),
                  in.takeBytes(),
                  in.takeText());
          case TAGS -> new IndexAnswer.Tags(in.takeList("tags", in::takeBytes));
          case SEARCH ->
              new IndexAnswer.Hits(
                  in.takeVarint(), in.takeInt(), in.takeList("hits", () -> takeHit(in)));
          case COUNTS -> takeCounts(in);
          case FAILURE -> new IndexAnswer.Failure(in.takeText());
          default -> throw new MalformedBytesException("unknown answer of an index");
        });
  }

  private static void putHeader(Header header, ByteWriter out) {
    out.putBytes(header.name());
    out.putLong(header.identity());
    out.putSigned(header.version());
    out.putList(header.prefixes(), out::putBytes);
  }

  private static Header takeHeader(ByteReader in) {
    return new Header(
        in.takeBytes(), in.takeLong(), in.takeSigned(), in.takeList("prefixes", in::takeBytes));
  }

  private static void putHit(Hit hit, ByteWriter out) {
    out.putBytes(hit.key().bytes());
    out.putLong(Double.doubleToLongBits(hit.score()));
    out.putLong(Double.doubleToLongBits(hit.distance()));
    out.putOptional(Optional.ofNullable(hit.sortKey()), out::putBytes);
    out.putList(hit.fields(), out::putBytes);
  }

  private static Hit takeHit(ByteReader in) {
    return new Hit(
        in.takeKey(),
        Double.longBitsToDouble(in.takeLong()),
        Double.longBitsToDouble(in.takeLong()),
        in.takeBoolean() ? in.takeBytes() : null,
        in.takeList("fields", in::takeBytes));
  }

  private static void putCounts(WordCounts counts, ByteWriter out) {
    out.putSigned(counts.documents());
    out.putSigned(counts.length());
    out.putMap(counts.frequencies(), out::putBytes, out::putSigned);
  }

  private static WordCounts takeCounts(ByteReader in) {
    return new WordCounts(in.takeSigned(), in.takeSigned(), takeMap(in, in::takeSigned));
  }

  private static <T> Map<Bytes, T> takeMap(ByteReader in, Supplier<T> take) {
    return in.takeMap("entries", new TreeMap<>(), in::takeBytes, take);
  }
}
