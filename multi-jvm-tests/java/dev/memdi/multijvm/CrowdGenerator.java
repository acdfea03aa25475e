package dev.memdi.multijvm;

import dev.memdi.edge.resp.ExampleRequests;
import dev.memdi.edge.resp.ExampleRequests.Example;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.multijvm.Crowd.Event;
import dev.memdi.multijvm.Crowd.Form;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.multijvm.Crowd.Layout;
import dev.memdi.multijvm.Crowd.Protocol;
import dev.memdi.multijvm.Crowd.Reading;
import dev.memdi.multijvm.CrowdCall.Data;
import dev.memdi.multijvm.CrowdCall.Row;
import dev.memdi.multijvm.CrowdCall.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Draws a {@link Crowd}. A seed gives the same crowd for the same heap and command table. */
final class CrowdGenerator {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final int MAX_CLIENTS = 3000;

  /** The libraries of gRPC and Java copy each request and reply in the JVM of the test. */
  private static final long MAX_LIBRARY_BYTES = 400L * MIB;

  static final Template SET = new Template(Data.NONE, "SET <key> <value>");
  static final Template SET_OWN = new Template(Data.NONE, "SET <own> <value>");
  static final Template GET = new Template(Data.STRING, "GET <data>");
  static final Template MGET =
      new Template(
          Data.EIGHT_STRINGS,
          "MGET <data>:0 <data>:1 <data>:2 <data>:3 <data>:4 <data>:5 <data>:6 <data>:7");
  static final Template KEYS = new Template(Data.KEYS, "KEYS <data>:*");
  static final Template PAGE = new Template(Data.STRINGS, CrowdCall.SCAN_VALUES + " <data>:");
  static final Template PUBLISH = new Template(Data.NONE, "PUBLISH news <value>");
  static final Template SUBSCRIBE = new Template(Data.NONE, "SUBSCRIBE news");
  static final Template SEARCH = new Template(Data.INDEX, "FT.SEARCH <data> tea");
  static final Template HYBRID =
      new Template(
          Data.INDEX,
          "FT.HYBRID <data> SEARCH tea VSIM @v $v KNN 2 K 100 COMBINE RRF 2 WINDOW 100"
              + " LOAD 1 @body PARAMS 2 v AAAABBBB");

  private static final List<Template> IN_ALL_PROTOCOLS = List.of(SET, SET_OWN, GET);

  // The rows of the table find no data, and most of them fail early. These calls do their work.
  private static final List<Template> IN_ALL_MODES =
      List.of(
          PUBLISH,
          MGET,
          KEYS,
          new Template(Data.KEYS, "SCAN 0 COUNT 1000"),
          new Template(Data.NONE, "APPEND <key> <value>"),
          new Template(Data.NONE, "MSET <key> <half> <own> <half>"),
          new Template(Data.NONE, "HSET <key> <own> <value>"),
          new Template(Data.NONE, "SADD <own> <value>"),
          new Template(Data.STRING, "GETSET <data> <value>"),
          new Template(Data.STRING, "GETEX <data> EX 9999"),
          new Template(Data.STRING, "MGET <data> <key> <data>"),
          new Template(Data.HASH, "HGETALL <data>"),
          new Template(Data.SET, "SMEMBERS <data>"));

  private static final List<Template> WITH_LEADERS =
      List.of(
          SEARCH,
          HYBRID,
          new Template(Data.INDEX, "FT.SEARCH <data> tea LIMIT 0 100"),
          new Template(Data.INDEX, "FT.AGGREGATE <data> * LOAD 1 @body SORTBY 2 @body ASC"),
          new Template(Data.INDEX, "HSET <data>:<own> t <value>"),
          new Template(Data.NONE, "RPUSH <key> <value>"),
          new Template(Data.NONE, "ZINCRBY <own> 1 <value>"),
          new Template(Data.NONE, "XADD <key> MAXLEN 10 * field <value>"),
          new Template(Data.NONE, "JSON.SET <key> $ <json>"),
          new Template(Data.STRING, "COPY <data> <own> REPLACE"),
          new Template(Data.SET, "COPY <data> <own> REPLACE"),
          new Template(Data.SET, "SUNIONSTORE <own> <data>"),
          new Template(Data.HASH, "HRANDFIELD <data> -5000 WITHVALUES"),
          new Template(Data.HASH, "DUMP <data>"),
          new Template(Data.LIST, "LRANGE <data> 0 -1"),
          new Template(Data.LIST, "SORT <data> ALPHA"),
          new Template(Data.LIST, "BLMOVE <data> <own> LEFT RIGHT 0"),
          new Template(Data.SORTED_SET, "ZRANGE <data> 0 -1 WITHSCORES"),
          new Template(Data.STREAM, "XRANGE <data> - +"),
          new Template(Data.DOCUMENT, "JSON.GET <data>"));

  /** These would delete the witnesses' keys, change the cluster, or stop replies and clients. */
  private static final String LEFT_OUT =
      "flush(all|db)|swapdb|reset|quit|acl.(set|del)user|config.set|sentinel.failover"
          + "|client.(kill|pause|reply)";

  private static final List<Example> TABLE =
      ExampleRequests.all().stream()
          .filter(example -> !example.command().name().matches(LEFT_OUT))
          .toList();

  private final SplittableRandom random;
  private final long heap;

  private CrowdGenerator(long seed, long heap) {
    this.random = new SplittableRandom(seed);
    this.heap = heap;
  }

  static Crowd draw(long seed, long heapBytes) {
    return new CrowdGenerator(seed, heapBytes).crowd();
  }

  /** Draws a crowd that meets the loan of a resharding, and so needs four nodes. */
  static Crowd drawDuringLoan(long seed, long heapBytes) {
    return new CrowdGenerator(seed, heapBytes).crowdDuringLoan();
  }

  /** Draws a crowd with one of {@link Event#OF_OPERATORS}. Adjacent seeds have different ones. */
  static Crowd drawWithOperator(long seed, long heapBytes) {
    Event event = Event.OF_OPERATORS.get(Math.floorMod(seed, Event.OF_OPERATORS.size()));
    return new CrowdGenerator(seed, heapBytes).crowdWithOperator(event);
  }

  /**
   * A resharding needs space, so its clients add little data. All clients of a SIGTERM write, so
   * that their answers show whether the cluster has stalled.
   */
  private Crowd crowdWithOperator(Event event) {
    Layout layout =
        oneOf(
            Stream.of(Layout.values())
                .filter(it ->
                    !it.isLeaderless()
                        || (event == Event.RESTART && it == Layout.LEADERLESS_ON_DISK))
                .toList());
    Group others =
        event == Event.RESTART
            ? group(layout, MAX_CLIENTS / 3)
            : endless(event == Event.SIGTERM ? SET : GET)
                .over(oneOf(List.of(Protocol.RESP, Protocol.HTTP)));
    int fill = random.nextInt(event == Event.RESHARDING ? 10 : 60);
    return new Crowd(layout, fill, true, event, List.of(endless(SET_OWN), others));
  }

  private Group endless(Template call) {
    int bytes = between(10 * KIB, MIB);
    return Group.of(Math.clamp(heap / 12 / bytes, 5, 300), call, bytes).times(Integer.MAX_VALUE);
  }

  private Crowd crowdDuringLoan() {
    Layout layout = oneOf(List.of(Layout.ONE_SHARD_IN_MEMORY, Layout.ONE_SHARD_ON_DISK));
    int fill = oneOf(List.of(90, 90, random.nextInt(65, 91)));
    return crowd(layout, fill, oneOf(List.of(Event.COPY, Event.RETIRED_SHARD)));
  }

  private Crowd crowd() {
    // With one copy, the keys of a paused node are unavailable, and no node is as full as planned.
    Layout layout = oneOf(List.of(Layout.values()).subList(0, Layout.values().length - 1));
    int fill = oneOf(List.of(0, 55, 80, 95, 100, random.nextInt(101), random.nextInt(101)));
    List<Event> events =
        Stream.of(Event.values())
            .filter(event -> !event.isLoan() && !Event.OF_OPERATORS.contains(event))
            .toList();
    return crowd(layout, fill, random.nextInt(3) == 0 ? Event.NO_EVENT : oneOf(events));
  }

  private Crowd crowd(Layout layout, int fill, Event event) {
    List<Group> groups = new ArrayList<>();
    int kinds = random.nextInt(2, 4);
    for (int i = 0; i < kinds; i++) {
      groups.add(group(layout, MAX_CLIENTS / kinds));
    }
    if (groups.stream().anyMatch(group -> group.call().equals(PUBLISH))) {
      groups.add(Group.of(between(10, 300), SUBSCRIBE, 0).thatRead(reading()));
    } else if (random.nextInt(5) == 0) {
      Group watchers =
          Group.of(between(10, 300), new Template(Data.NONE, CrowdCall.WATCH_CHANGES), 0);
      groups.add(watchers.over(Protocol.HTTP).thatRead(reading()));
    }
    return new Crowd(layout, fill, random.nextInt(3) > 0, event, List.copyOf(groups));
  }

  private Group group(Layout layout, int maxClients) {
    Protocol protocol = random.nextBoolean() ? Protocol.RESP : oneOf(List.of(Protocol.values()));
    CrowdCall call = call(protocol, layout);
    int bytes = bytes();
    Form form = call.listens() ? Form.ALONE : form(protocol, layout, call);
    long volume =
        protocol == Protocol.RESP || protocol == Protocol.HTTP ? 4 * heap : MAX_LIBRARY_BYTES;
    int calls = form == Form.ALONE ? 1 : Math.clamp(volume / 10 / bytes, 2, between(2, 200));
    int most = Math.clamp(volume / bytes / calls, 5, maxClients);
    int clients = random.nextBoolean() ? most : between(Math.min(10, most), most);
    // The Java client always reads.
    Reading reading = protocol == Protocol.JAVA ? Reading.FAST : reading();
    return new Group(clients, protocol, call, bytes, form, calls, between(1, 30), reading);
  }

  private CrowdCall call(Protocol protocol, Layout layout) {
    if (protocol != Protocol.RESP && random.nextInt(5) == 0) {
      return PAGE;
    }
    if (protocol == Protocol.HTTP || random.nextInt(protocol == Protocol.RESP ? 6 : 2) == 0) {
      return oneOf(IN_ALL_PROTOCOLS);
    }
    if (random.nextInt(5) < 2) {
      Example example = oneOf(TABLE);
      return new Row(example, example.command().arity() < 0 && random.nextBoolean());
    }
    return oneOf(layout.isLeaderless() || random.nextInt(3) == 0 ? IN_ALL_MODES : WITH_LEADERS);
  }

  private Form form(Protocol protocol, Layout layout, CrowdCall call) {
    List<Form> forms = new ArrayList<>(List.of(Form.ALONE, Form.PIPELINE));
    if (protocol == Protocol.RESP
        && !(call instanceof Row row && row.example().command().mode() == Command.Mode.NO_MULTI)) {
      forms.add(Form.MULTI);
    }
    boolean refusedInScripts =
        call instanceof Row row
            ? row.example().command().isNoScript()
            : call.toString().startsWith("FT.") || call.equals(PAGE);
    if (protocol != Protocol.HTTP && !layout.isLeaderless() && !refusedInScripts) {
      forms.add(Form.SCRIPT);
    }
    return oneOf(forms);
  }

  /** A request just below a threshold is the largest one that a bound may overlook. */
  private int bytes() {
    int limit = (int) Math.max(16 * MIB, heap / 24);
    if (random.nextInt(3) == 0) {
      return between(100, limit);
    }
    int threshold =
        oneOf(List.of(16 * KIB, 64 * KIB, 64 * KIB, 128 * KIB, MIB, MIB, 4 * MIB, limit));
    return threshold - between(1, threshold / 16);
  }

  private Reading reading() {
    return random.nextBoolean()
        ? Reading.FAST
        : oneOf(List.of(Reading.FAST, Reading.SLOWLY, Reading.NEVER));
  }

  /** Each order of magnitude is equally likely. */
  private int between(int min, int max) {
    return (int) Math.round(min * Math.pow((double) max / min, random.nextDouble()));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
