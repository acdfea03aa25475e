package dev.memdi.access;

import dev.memdi.api.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log. Denials and failed authentication attempts wait for {@link #flush}, so that
 * a client that tries without a pause gets one line for each flush. Sign-ins don't share that
 * queue, in which a crowd could hide a user: the first of each user and origin in a period is
 * written at once.
 */
final class AuditTrail implements AuditLog {
  static final String AUTHENTICATION = "sign-in";
  static final int MAX_DENIALS = 128;

  /** Beyond this number of lines, further addresses and users share one. */
  static final int MAX_LINES = 1_000;

  static final Duration SIGN_IN_PERIOD = Duration.ofHours(1);

  /** This many users and origins end a period early, which repeats lines but hides none. */
  static final int MAX_SIGN_INS = 10_000;

  /** Denials stay in memory, and a key may have 64 KiB. So their targets are cut. */
  static final int MAX_DENIED = 2_000;

  /** Any key fits. An argument may have 16 MiB, and its escapes would take six times as much. */
  static final int MAX_TARGET = 128 << 10;

  private static final Logger LOG = LoggerFactory.getLogger("memdi.audit");

  private final String node;
  private final Clock clock;
  private final boolean writes;
  private final Counter denied;
  private final Deque<Entry> denials = new ArrayDeque<>();
  private final Map<Line, Line.Count> waiting = new LinkedHashMap<>();
  private final Set<Consumer<Outcome>> unfinished = ConcurrentHashMap.newKeySet();
  private final Set<SignIn> signIns = ConcurrentHashMap.newKeySet(); // of this period
  private long periodBegin; // in nanoseconds

  AuditTrail(String node, Clock clock, boolean writes, MeterRegistry meters) {
    this.node = node;
    this.clock = clock;
    this.writes = writes;
    this.periodBegin = clock.nanos();
    this.denied =
        Counter.builder("memdi.access.denials")
            .description("Requests that were denied for lack of a permission")
            .register(meters);
  }

  private record SignIn(Origin origin, String user) {}

  /** The key by which entries are merged into one line. */
  private record Line(String address, String user, boolean isAuthentication) {
    /** The first entry of a line, and how many there are. */
    private static final class Count {
      private final Entry first;
      private long entries;

      private Count(Entry first) {
        this.first = first;
      }
    }
  }

  @Override
  public boolean includesWrites() {
    return writes;
  }

  @Override
  public void record(Caller caller, String action, String target, Outcome outcome) {
    int longest = outcome == Outcome.DENIED ? MAX_DENIED : MAX_TARGET;
    String kept = target.length() > longest ? target.substring(0, longest) + "…" : target;
    add(
        new Entry(
            clock.epochMillis(), caller.user().name(), caller.origin(), action, kept, outcome));
  }

  /** The rules are never cut, since the last one may allow everything. */
  @Override
  public void record(
      Caller caller, String action, String target, Outcome outcome, List<String> rules) {
    Entry entry =
        new Entry(
            clock.epochMillis(), caller.user().name(), caller.origin(), action, target, outcome);
    write(entry, 1, rules.stream().map(UserRules::withoutSecret).toList());
  }

  @Override
  public Consumer<Outcome> begin(Caller caller, String action, String target) {
    Consumer<Outcome> end = AuditLog.super.begin(caller, action, target);
    unfinished.add(end);
    return end.andThen(_ -> unfinished.remove(end));
  }

  /** The node stops, so the outcome of each unfinished action stays unknown. */
  void close() {
    unfinished.forEach(end -> end.accept(Outcome.UNKNOWN));
    flush();
  }

  /** Records a correct secret or certificate. A repeated one takes no lock. */
  void signedIn(Origin origin, String user) {
    SignIn signIn = new SignIn(origin, user);
    if (signIns.contains(signIn)) {
      return;
    }
    if (signIns.size() >= MAX_SIGN_INS) {
      signIns.clear();
    }
    if (signIns.add(signIn)) {
      long now = clock.epochMillis();
      write(new Entry(now, user, origin, AUTHENTICATION, user, Outcome.DONE), 1, List.of());
    }
  }

  /** Records a wrong secret. The user is empty if there is none of that name. */
  void authenticationFailed(Origin origin, String user) {
    add(new Entry(clock.epochMillis(), user, origin, AUTHENTICATION, user, Outcome.FAILED));
  }

  private void add(Entry entry) {
    boolean isAuthentication = entry.action().equals(AUTHENTICATION);
    if (entry.outcome() != Outcome.DENIED && !isAuthentication) {
      write(entry, 1, List.of());
      return;
    }
    if (entry.outcome() == Outcome.DENIED) {
      denied.increment();
    }
    synchronized (this) {
      denials.addFirst(entry);
      if (denials.size() > MAX_DENIALS) {
        denials.removeLast();
      }
      Line line = new Line(entry.origin().address(), entry.user(), isAuthentication);
      Line shared = new Line("", "", isAuthentication);
      boolean hasCapacity = waiting.containsKey(line) || waiting.size() < MAX_LINES;
      waiting.computeIfAbsent(hasCapacity ? line : shared, _ -> new Line.Count(entry)).entries++;
    }
  }

  /** Writes the lines that wait, and ends the period of sign-ins if it is over. */
  void flush() {
    List<Line.Count> lines;
    synchronized (this) {
      lines = new ArrayList<>(waiting.values());
      waiting.clear();
      if (clock.nanos() - periodBegin >= SIGN_IN_PERIOD.toNanos()) {
        periodBegin = clock.nanos();
        signIns.clear();
      }
    }
    lines.forEach(line -> write(line.first, line.entries, List.of()));
  }

  private void write(Entry entry, long count, List<String> rules) {
    LOG.info("{}", AuditLine.of(node, entry, count, rules));
  }

  @Override
  public synchronized List<Entry> denials() {
    return List.copyOf(denials);
  }

  /** Writes an entry of the audit log as one line of JSON. */
  private static final class AuditLine {
    private final StringBuilder json = new StringBuilder(200);

    private AuditLine() {}

    /** {@code count} is the number of entries that the line stands for. */
    static String of(String node, AuditLog.Entry entry, long count, List<String> rules) {
      AuditLine line = new AuditLine();
      line.add("time", Instant.ofEpochMilli(entry.epochMillis()).toString());
      line.add("node", node);
      line.add("user", entry.user());
      line.add("address", entry.origin().address());
      line.add("protocol", entry.origin().protocol());
      line.add("action", entry.action());
      line.add("target", entry.target());
      line.add("outcome", entry.outcome().name().toLowerCase(Locale.ROOT));
      if (entry.origin().isScript()) {
        line.add("context", "lua");
      }
      for (int i = 0; i < rules.size(); i++) {
        line.json.append(i == 0 ? ",\"rules\":[" : ",");
        line.quote(rules.get(i));
      }
      line.json.append(rules.isEmpty() ? "" : "]");
      return line.json + (count > 1 ? ",\"count\":" + count : "") + "}";
    }

    private void add(String name, String value) {
      json.append(json.isEmpty() ? "{\"" : ",\"").append(name).append("\":");
      quote(value);
    }

    private void quote(String value) {
      json.append('"');
      value.chars().forEach(this::add);
      json.append('"');
    }

    private void add(int character) {
      switch (character) {
        case '"' -> json.append("\\\"");
        case '\\' -> json.append("\\\\");
        default -> {
          boolean breaksLines = character < 0x20 || (character >= 0x7f && character < 0xa0);
          if (breaksLines || character == 0x2028 || character == 0x2029) {
            json.append("\\u%04x".formatted(character));
          } else {
            json.append((char) character);
          }
        }
      }
    }
  }
}
