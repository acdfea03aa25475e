package dev.memdi.json;

import dev.memdi.api.EngineUsage;
import dev.memdi.json.RecordJson.OmitIfEmpty;
import java.util.List;

/** The response of {@code GET /cluster/health}. */
public record HealthJson(
    boolean well,
    String summary,
    List<String> problems,
    List<String> affectedKeyspaces,
    List<String> silentNodes,
    @OmitIfEmpty List<String> warnings,
    @OmitIfEmpty List<EngineUsage> engines) {}
