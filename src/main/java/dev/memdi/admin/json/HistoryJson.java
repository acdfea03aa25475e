package dev.memdi.admin.json;

import java.util.List;

/** The response of {@code GET /cluster/history}: the oldest sample first. */
public record HistoryJson(List<Sample> samples) {
  /** A sample has an age and no time, so that the reader's clock need not be right. */
  public record Sample(long ageMillis, List<LoadJson.Node> nodes) {}
}
