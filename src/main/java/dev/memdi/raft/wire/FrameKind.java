package dev.memdi.raft.wire;

import java.util.Optional;

/** The kinds of frames. Each has a manifest with its kind and version. */
enum FrameKind {
  FROM_PEER("p1"),
  WRITE("w1"),
  READ("r1"),
  READ_LOCAL("l1"),
  READ_CHANGES("c1"),

  /** Asks for changes without their values, and which of them have created their keys. */
  READ_CREATIONS("c3"),
  READ_NOTIFICATIONS("c4"),
  AWAIT_KEYS("y1"),
  OPEN_SNAPSHOT("o1"),
  PULL_PAGE("g1"),
  CLOSE_SNAPSHOT("k1"),
  SNAPSHOT_OPENED("n1"),
  SNAPSHOT_PAGE("m1"),
  PULL_CHUNK("g2"),
  SNAPSHOT_CHUNK("m2"),
  READ_LOG("t1"),
  LOG_PAGE("z1"),
  TRANSFER_LEADERSHIP("h1"),
  SKIP_TO("j1"),
  BOOTSTRAP("b1"),
  INVITE("i1"),
  DISMISS("d1"),
  ASK_IF_NEEDED("s1"),
  NOT_NEEDED("u1"),
  ASK("q1"),
  ANSWER("v1"),

  /** An answer of a voter with a suspect log. */
  SUSPECT_LOG_ANSWER("v2"),
  REJECTED_BURST("x1"),
  ANSWERS("a1"),
  SLOW_STEPS("a2"),
  CHANGES("e1"),

  /** Changes together with their causes. */
  CHANGES_WITH_CAUSES("e2");

  private static final FrameKind[] ALL = values();

  private final String manifest;

  FrameKind(String manifest) {
    this.manifest = manifest;
  }

  String manifest() {
    return manifest;
  }

  static Optional<FrameKind> of(String manifest) {
    for (FrameKind kind : ALL) {
      if (kind.manifest.equals(manifest)) {
        return Optional.of(kind);
      }
    }
    return Optional.empty();
  }
}
