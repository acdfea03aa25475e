package dev.memdi.api;

import java.util.Base64;
import java.util.Optional;

/**
 * The causal context of a read in a leaderless keyspace. A write with this context replaces exactly
 * the versions that the read has seen. Programs treat it as opaque.
 */
public record Context(Bytes bytes) {
  /** The context as URL-safe Base64. */
  public String text() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /** Parses the result of {@link #text}; empty if the text is invalid. */
  public static Optional<Context> parse(String text) {
    try {
      return Optional.of(new Context(Bytes.wrap(Base64.getUrlDecoder().decode(text))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
