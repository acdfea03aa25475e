package dev.memdi.multijvm;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An answer as a page shows it. Some of it is another each time, such as revisions, and three dots
 * at the end of a line stand for anything.
 */
final class ExpectedOutput {
  private static final Pattern VARYING =
      Pattern.compile(
          "(?m)(…$)"
              + "|(?<=pid |\\[1] )(\\d+) *"
              + "|(?<=\\(integer\\) )(3600)$"
              + "|(?<=\"revision\":|\"revisionText\":\"|revision )\\d+"
              + "|(?<=\"message\":\")node-\\d was asked[^\"]+"
              + "|(?<=ETag: \"|\"ttlMillis\":|\"term\":)\\d+"
              + "|(?<=\"incarnation\":\"|\"primary\":\")[^\"]+"
              + "|(?<=\"leader\":\\{\"node\":\")[^\"]+"
              + "|(?<=\"copies\":\\[\\{\"node\":\")[^\"]+"
              + "|(?<=Millis: )\\d+"
              + "|(?<=id: 1024-)[\\d.]+"
              + "|(?<=\"context\":\")[^\"]+"
              + "|\\d+ +\\d+ B$"
              + "|\\d+(?= keys)"
              + "|\\d+ B(?=,)"
              + "|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z");

  private static final Pattern NUMBER = Pattern.compile("[\\d.]+");

  private final List<String> pids = new ArrayList<>();
  private final Pattern pattern;

  ExpectedOutput(String text) {
    this.pattern =
        with(
            VARYING,
            text,
            varying -> {
              if (varying.group(1) != null) {
                return "(?s:.*)";
              }
              if (varying.group(2) != null) {
                pids.add(varying.group(2));
                return "(\\d+) *";
              }
              if (varying.group(3) != null) {
                return "3(?:600|5\\d\\d)"; // a TTL of an hour, some moments later
              }
              return "[^\",\n]+?";
            });
  }

  /** Another expression in the place of each part that varies. */
  private interface Instead {
    String of(Matcher varying);
  }

  private static Pattern with(Pattern varying, String text, Instead instead) {
    StringBuilder regex = new StringBuilder();
    Matcher match = varying.matcher(text);
    int end = 0;
    while (match.find()) {
      regex.append(Pattern.quote(text.substring(end, match.start()))).append(instead.of(match));
      end = match.end();
    }
    return Pattern.compile(regex + Pattern.quote(text.substring(end)));
  }

  /**
   * Whether {@code printed} could stand there as well.
   *
   * @return if so, the processes that it names, by the numbers that the page has for them
   */
  Optional<Map<String, String>> match(String printed) {
    Matcher match = pattern.matcher(printed);
    if (!match.matches()) {
      return Optional.empty();
    }
    Map<String, String> named = new LinkedHashMap<>();
    for (int i = 0; i < pids.size(); i++) {
      named.put(pids.get(i), match.group(i + 1));
    }
    return Optional.of(named);
  }

  /** Whether lines like those of {@code excerpt}, but for the numbers, are among the printed. */
  static boolean isIn(String printed, String excerpt) {
    return excerpt
        .lines()
        .allMatch(line -> with(NUMBER, line, _ -> "[\\d.]+").matcher(printed).find());
  }
}
