package dev.memdi.json;

import dev.memdi.json.RecordJson.OmitIfEmpty;
import java.util.List;

/** The response of {@code GET /cluster/health}. */
public record HealthJson(
    boolean well,
    String summary,
    List<String> problems,
    List<String> affectedKeyspaces,
    List<String> silentNodes,
    @OmitIfEmpty List<String> warnings) {}
