package dev.memdi.leaderless.core.version;

import java.util.List;

/**
 * The whole state of a key on a replica.
 *
 * @param versions in no order that means anything
 * @param open the <i>open context</i>: writes that the versions reflect, but that the replica's
 *     version vector lacks
 */
public record KeyVersions(List<Version> versions, DotSet open) {

  public KeyVersions {
    versions = List.copyOf(versions);
  }

  /** Whether these are the values that {@code other} has, in any order. */
  public boolean hasSameVersions(KeyVersions other) {
    return versions.size() == other.versions.size()
        && versions.stream().allMatch(other.versions::contains);
  }

  /** The approximate size in a message. */
  public long bytes() {
    long bytes = open.bytes();
    for (Version version : versions) {
      bytes += 32L + version.value().length();
    }
    return bytes;
  }
}
