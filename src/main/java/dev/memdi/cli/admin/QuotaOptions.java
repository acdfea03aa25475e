package dev.memdi.cli.admin;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options that limit a keyspace. */
final class QuotaOptions {
  @Option(
      names = "--bytes",
      paramLabel = "SIZE",
      description = "The largest size of all keys and values together, as in 1GiB.")
  private Optional<String> bytes = Optional.empty();

  @Option(names = "--keys", paramLabel = "N", description = "The largest number of keys.")
  private Optional<String> keys = Optional.empty();

  @Option(
      names = "--writes-per-second",
      paramLabel = "N",
      description = "The largest number of writes in a second.")
  private Optional<String> writes = Optional.empty();

  /** Those that are given, as parameters of a route, which refuses empty values. */
  Map<String, String> parameters() {
    Map<String, String> given = new TreeMap<>();
    bytes.ifPresent(value -> given.put("bytes", value));
    keys.ifPresent(value -> given.put("keys", value));
    writes.ifPresent(value -> given.put("writes-per-second", value));
    return given;
  }
}
