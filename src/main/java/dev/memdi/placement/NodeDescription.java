package dev.memdi.placement;

import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.Space;

/**
 * A node's report to the balancer.
 *
 * @param zone what fails together with the node; empty if it has none
 * @param capacity how much its replicas may take
 */
public record NodeDescription(String zone, Space capacity, PlacementReport report) {}
