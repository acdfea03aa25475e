package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import java.util.List;

/** The response to an operator's command that the cluster has accepted. */
public record VerdictJson(String message, @OmitIfEmpty List<String> obstacles) {}
