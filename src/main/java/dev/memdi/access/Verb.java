package dev.memdi.access;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** An action that a grant allows. */
public enum Verb {
  /** Read keys, list and count them, and watch their changes. */
  READ(Target.KEYS),
  /** Set and delete keys. */
  WRITE(Target.KEYS),
  /** Send messages to channels. */
  PUBLISH(Target.CHANNELS),
  /** Receive messages of channels. */
  SUBSCRIBE(Target.CHANNELS),
  /** See the state of nodes, of the cluster and of its clients, and the metrics. */
  STATUS(Target.CLUSTER),
  /** Move leaders, remove nodes, disconnect clients, change settings, and make backups. */
  OPERATE(Target.CLUSTER),
  /** See, change and reload the users. */
  MANAGE(Target.CLUSTER);

  /** The kind of object that a verb applies to. */
  enum Target {
    KEYS,
    CHANNELS,
    CLUSTER
  }

  private final Target target;

  Verb(Target target) {
    this.target = target;
  }

  Target target() {
    return target;
  }

  /** The name in a grant, as in {@code read}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<Verb> named(String word) {
    return Stream.of(values()).filter(verb -> verb.word().equals(word)).findFirst();
  }
}
