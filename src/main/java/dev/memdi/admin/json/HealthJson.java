package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import dev.memdi.api.EngineUsage;
import java.util.List;
import java.util.Optional;

/** The response of {@code GET /cluster/health}. */
public record HealthJson(
    boolean well,
    String summary,
    List<String> problems,
    List<String> affectedKeyspaces,
    List<String> silentNodes,
    @OmitIfEmpty Optional<String> primary,
    @OmitIfEmpty List<String> warnings,
    @OmitIfEmpty Optional<Boolean> zoneAtRisk,
    @OmitIfEmpty List<EngineUsage> engines,
    @OmitIfEmpty List<String> reshardings) {}
