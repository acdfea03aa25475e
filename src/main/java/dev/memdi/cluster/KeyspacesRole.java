package dev.memdi.cluster;

import dev.memdi.api.KeyspaceLayout;
import java.util.Optional;
import org.apache.pekko.cluster.Member;

/**
 * Encodes a node's keyspaces as one of its Pekko Cluster roles, such as {@code
 * memdi-keyspaces/default:8:sync,cache:4:memory}. {@link KeyspacesCheck} compares a joining node
 * with one member only. Two nodes that joined through a third one with a shorter list may still
 * differ in what each has added. Such nodes ignore each other.
 */
public final class KeyspacesRole {
  private static final String PREFIX = KeyspacesCheck.KEY + "/";

  private KeyspacesRole() {}

  /** The value for {@code pekko.cluster.roles}. */
  public static String encode(KeyspaceLayout keyspaces) {
    return PREFIX + keyspaces;
  }

  /** Empty for a node that does not publish its keyspaces. */
  static Optional<KeyspaceLayout> of(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(PREFIX))
        .map(role -> KeyspaceLayout.parse(role.substring(PREFIX.length())))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /** The reason why {@code self} ignores {@code other}, if it does. */
  static Optional<String> conflict(Member self, Member other) {
    return of(self)
        .flatMap(own ->
            of(other)
                .flatMap(theirs -> own.conflict(theirs, "there", "here"))
                .map(why ->
                    "the node at %s is ignored, because it has other keyspaces: %s; correct"
                            .formatted(other.address().hostPort(), why)
                        + " memdi.keyspaces on one of the two and restart it"));
  }
}
