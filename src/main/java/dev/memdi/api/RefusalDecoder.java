package dev.memdi.api;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads a refusal's kind and fields from its text, once, for the codec and for the errors of Redis
 * commands. No other code tests such a text. Replay depends on the answers, so they never change
 * for a refusal that a shard can give.
 */
final class RefusalDecoder {
  /** Those with a start come first, since a message may end with a user's text. */
  static final Set<RefusalKind> INVALID =
      EnumSet.range(RefusalKind.COMMAND_ERROR, RefusalKind.TOO_MANY_COLLECTIONS);

  static final Set<RefusalKind> TOO_LARGE =
      EnumSet.range(RefusalKind.LARGE_KEY, RefusalKind.OVER_ALLOWANCE);
  static final Set<RefusalKind> BUSY = EnumSet.range(RefusalKind.FULL, RefusalKind.REPLY_DROPPED);
  static final Set<RefusalKind> UNAVAILABLE =
      EnumSet.range(RefusalKind.NO_REPLICA, RefusalKind.CANCELLED_BY_APPLICATION);

  private static final List<String> OWN_ENDINGS =
      List.of(
          OwnRefusals.TOO_MUCH_WORK,
          OwnRefusals.TOO_MANY_TO_COPY,
          OwnRefusals.USE_IN_A_WRITE,
          OwnRefusals.NO_POSITION_LEFT,
          OwnRefusals.TOO_MANY_LIBRARIES,
          OwnRefusals.SCRIPT_LIMIT,
          OwnRefusals.PATTERN_LEAVES_SHARD,
          ": start again with 0"); // an unknown cursor, in the logs of releases up to 0.5.0

  private RefusalDecoder() {}

  static RefusalKind kind(Set<RefusalKind> kinds, String text) {
    for (RefusalKind kind : kinds) {
      if (kind.hasWords
          ? text.startsWith(kind.start) && text.endsWith(kind.end)
          : text.equals(kind.start)) {
        return kind == RefusalKind.COMMAND_ERROR
            ? kindOfError(text.substring(kind.start.length()))
            : kind;
      }
    }
    return RefusalKind.OTHER;
  }

  static RefusalKind kindOfError(String line) {
    if (line.endsWith(OwnRefusals.TOO_MANY_COLLECTIONS)
        || line.endsWith(OwnRefusals.NO_STEPS_LEFT)) {
      return RefusalKind.SHARED_LIMIT_ERROR;
    }
    return line.contains(OwnRefusals.INTERNAL)
            || line.startsWith(OwnRefusals.UNREADABLE_DUMP)
            || OWN_ENDINGS.stream().anyMatch(line::endsWith)
        ? RefusalKind.OWN_ERROR
        : RefusalKind.COMMAND_ERROR;
  }

  static Optional<CollectionType> heldType(String message) {
    return Stream.of(CollectionType.values())
        .filter(type ->
            message.startsWith(RefusalKind.WRONG_TYPE.start)
                && message.endsWith(Refusal.Invalid.readBy(type.reader())))
        .findFirst();
  }

  static String successor(String why) {
    String start = RefusalKind.RETIRED.start;
    return why.startsWith(start) ? why.substring(start.length()) : "";
  }
}
