package dev.memdi.edge.resp.protocol;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts error replies by their first word, for {@code INFO errorstats}. Thread-safe. */
public final class ErrorCounts {
  /** Scripts choose their codes. Further ones, and those of another form, count as ERR. */
  private static final int MAX_CODES = 128;

  private static final Pattern CODE = Pattern.compile("(\\w{1,32}) ");

  private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

  void count(String line) {
    Matcher start = CODE.matcher(line);
    add(start.lookingAt() ? start.group(1) : "ERR", 1);
  }

  public void add(String code, int times) {
    boolean fits = counts.size() < MAX_CODES || counts.containsKey(code);
    counts.computeIfAbsent(fits ? code : "ERR", _ -> new LongAdder()).add(times);
  }

  public Map<String, Object> lines() {
    Map<String, Object> lines = new TreeMap<>();
    counts.forEach((code, count) -> lines.put("errorstat_" + code, "count=" + count.sum()));
    return lines;
  }

  public long total() {
    return counts.values().stream().mapToLong(LongAdder::sum).sum();
  }

  public void reset() {
    counts.clear();
  }
}
