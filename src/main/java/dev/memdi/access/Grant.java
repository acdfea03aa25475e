package dev.memdi.access;

import dev.memdi.access.Verb.Target;
import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.command.scan.Glob;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Verbs on a prefix. Its text is {@code read,write default/orders:} for keys of a keyspace, {@code
 * subscribe news.} for channels, and {@code read} for all keys of all keyspaces.
 *
 * @param keyspace empty for all keyspaces, for channels, and for the cluster
 * @param isPattern whether {@code prefix} is a glob for whole names, from {@link UserRules}
 */
public record Grant(Set<Verb> verbs, Optional<String> keyspace, Bytes prefix, boolean isPattern) {
  public Grant {
    verbs = Collections.unmodifiableSet(EnumSet.copyOf(verbs));
  }

  public Grant(Set<Verb> verbs, Optional<String> keyspace, Bytes prefix) {
    this(verbs, keyspace, prefix, false);
  }

  /** A glob of Redis. The usual one, a prefix and a star, is checked faster as a prefix. */
  static Grant matching(Set<Verb> verbs, Bytes pattern) {
    Bytes prefix = Glob.of(pattern).prefix();
    boolean isPrefix = pattern.from(prefix.length()).utf8().matches("\\*+");
    return new Grant(verbs, Optional.empty(), isPrefix ? prefix : pattern, !isPrefix);
  }

  /**
   * Reads a grant's text.
   *
   * @throws IllegalArgumentException says what is wrong with it
   */
  public static Grant parse(String text) {
    String[] words = text.stripLeading().split("(?<![,\\s])\\s+", 2); // a comma continues the verbs
    if (!text.equals(text.stripTrailing())) {
      throw new IllegalArgumentException("'%s' ends with a space: remove it".formatted(text));
    }
    if (text.indexOf('\uFFFD') >= 0) { // what a decoder makes of a letter in another encoding
      throw new IllegalArgumentException(
          "'%s' is not valid UTF-8; save the file as UTF-8".formatted(text));
    }
    EnumSet<Verb> verbs = EnumSet.noneOf(Verb.class);
    for (String word : words[0].split(",\\s*", -1)) {
      verbs.add(Verb.named(word).orElseThrow(() -> unknownVerb(text, word)));
    }
    if (words.length == 1) {
      return new Grant(verbs, Optional.empty(), Bytes.EMPTY);
    }
    if (words[1].endsWith("*")) {
      throw new IllegalArgumentException(
          "'%s' allows everything that starts with the prefix: leave out the *".formatted(text));
    }
    Set<Target> targets = verbs.stream().map(Verb::target).collect(Collectors.toSet());
    if (targets.contains(Target.CLUSTER)) {
      throw new IllegalArgumentException(
          "'%s': status, operate and manage concern the whole cluster and take no prefix"
              .formatted(text));
    }
    if (targets.size() > 1) {
      throw new IllegalArgumentException(
          "'%s' mixes verbs for keys with verbs for channels: make it two grants".formatted(text));
    }
    if (targets.contains(Target.CHANNELS)) {
      return new Grant(verbs, Optional.empty(), Bytes.utf8(words[1]));
    }
    int slash = words[1].indexOf('/');
    if (slash < 0 || !Keyspace.isName(words[1].substring(0, slash))) {
      throw new IllegalArgumentException(
          "'%s': write keys as KEYSPACE/PREFIX, as in 'read default/orders:'".formatted(text));
    }
    return new Grant(
        verbs,
        Optional.of(words[1].substring(0, slash)),
        Bytes.utf8(words[1].substring(slash + 1)));
  }

  private static IllegalArgumentException unknownVerb(String text, String word) {
    return new IllegalArgumentException(
        "'%s': '%s' is not one of %s"
            .formatted(text, word, words(EnumSet.allOf(Verb.class), ", ")));
  }

  private static String words(Set<Verb> verbs, String separator) {
    return verbs.stream().map(Verb::word).collect(Collectors.joining(separator));
  }

  /** The text that {@link #parse} reads, unless this is a pattern. */
  @Override
  public String toString() {
    String target =
        keyspace.map(name -> name + "/").orElse(isPattern ? "names like " : "") + prefix.utf8();
    return target.isEmpty() ? words(verbs, ",") : words(verbs, ",") + " " + target;
  }
}
