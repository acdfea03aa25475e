package dev.memdi.admin.json;

import dev.memdi.api.CatalogState;
import java.util.List;

/** The response of {@code GET /cluster/catalog}. The newest cached catalog comes first. */
public record CatalogJson(
    boolean answers,
    String message,
    int generation,
    List<CatalogState.Copy> copies,
    List<String> silent) {}
