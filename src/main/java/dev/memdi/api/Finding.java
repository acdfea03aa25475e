package dev.memdi.api;

import java.util.List;
import java.util.Locale;

/**
 * A problem or a warning that a node reports about itself. The cluster's health puts the node's
 * name before the text.
 *
 * @param text a clause without a full stop: what is wrong, and what to do
 * @param keyspaces the keyspaces in which requests fail; ignored if the kind lets none fail
 */
public record Finding(Kind kind, String text, List<String> keyspaces) {
  /** What a finding means for clients, the worst first. */
  public enum Effect {
    /** Some or all reads and writes fail. */
    REQUESTS_FAIL,
    /** Some or all writes fail, and reads work. */
    WRITES_FAIL,
    /** The cluster is not well, but this alone makes no request fail. */
    DEGRADED,
    /** The cluster is well all the same. */
    WARNING
  }

  /** The kinds of findings. Nodes send each other their names, so never rename one. */
  public enum Kind {
    /** Two live processes have one name or one data directory. */
    DUPLICATE_NODE(Effect.DEGRADED),
    /** The disk holds data of a keyspace that the node does not serve from it. */
    UNUSED_DATA(Effect.WARNING),
    /** A certificate that the node shows, or one of its CAs, expires soon. */
    CERTIFICATE_EXPIRES(Effect.WARNING),
    /** A certificate that the node shows, or one of its CAs, has expired. */
    CERTIFICATE_EXPIRED(Effect.DEGRADED),
    /** A problem of a later version. */
    OTHER_PROBLEM(Effect.DEGRADED),
    /** A warning of a later version. */
    OTHER_WARNING(Effect.WARNING);

    private final Effect effect;

    Kind(Effect effect) {
      this.effect = effect;
    }

    public Effect effect() {
      return effect;
    }

    public boolean isProblem() {
      return effect != Effect.WARNING;
    }

    /** The name in metrics and between nodes, such as {@code unused-data}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public Finding {
    keyspaces = List.copyOf(keyspaces);
  }

  /** A finding that makes no request fail. */
  public Finding(Kind kind, String text) {
    this(kind, text, List.of());
  }
}
