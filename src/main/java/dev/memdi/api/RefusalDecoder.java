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
  static final Set<RefusalKind> INVALID =
      EnumSet.range(RefusalKind.COMMAND_ERROR, RefusalKind.TOO_MANY_COLLECTIONS);
  static final Set<RefusalKind> TOO_LARGE =
      EnumSet.range(RefusalKind.LARGE_KEY, RefusalKind.OVER_ALLOWANCE);
  static final Set<RefusalKind> BUSY = EnumSet.range(RefusalKind.FULL, RefusalKind.REPLY_DROPPED);
  static final Set<RefusalKind> UNAVAILABLE =
      EnumSet.range(RefusalKind.NO_REPLICA, RefusalKind.CANCELLED_BY_APPLICATION);

  static final String BEFORE_KEY = RefusalKind.WRONG_TYPE.start + ": the key '";
  static final String AFTER_KEY = "' holds a ";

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
      if (matches(kind, text)) {
        return kind == RefusalKind.COMMAND_ERROR ? kindOfError(text) : kind;
      }
    }
    return RefusalKind.OTHER;
  }

  private static boolean matches(RefusalKind kind, String text) {
    return kind.end == null
        ? text.equals(kind.start)
        : text.startsWith(kind.start) && text.endsWith(kind.end);
  }

  private static RefusalKind kindOfError(String text) {
    if (text.endsWith(OwnRefusals.TOO_MANY_COLLECTIONS)
        || text.endsWith(OwnRefusals.NO_STEPS_LEFT)) {
      return RefusalKind.SHARED_LIMIT_ERROR;
    }
    String line = text.substring(RefusalKind.COMMAND_ERROR.start.length());
    if (line.contains(OwnRefusals.INTERNAL)
        || line.startsWith(OwnRefusals.UNREADABLE_DUMP)
        || OWN_ENDINGS.stream().anyMatch(line::endsWith)) {
      return Stream.of(OwnRefusals.TOO_MUCH_WORK, OwnRefusals.NOT_IN_SCRIPTS, OwnRefusals.RAISE)
              .anyMatch(line::contains)
          ? RefusalKind.LIMIT_ERROR
          : RefusalKind.OWN_ERROR;
    }
    return Stream.of(RefusalKind.LARGE_SEARCH, RefusalKind.NO_SUCH_INDEX)
        .filter(kind -> matches(kind, text))
        .findFirst()
        .orElse(RefusalKind.COMMAND_ERROR);
  }

  static Optional<CollectionType> heldType(String message) {
    return Stream.of(CollectionType.values())
        .filter(type ->
            message.startsWith(RefusalKind.WRONG_TYPE.start)
                && message.endsWith(Refusal.Invalid.readBy(type.reader())))
        .findFirst();
  }

  static String shownKey(String message) {
    int end = message.startsWith(BEFORE_KEY) ? message.lastIndexOf(AFTER_KEY) : -1;
    return end < BEFORE_KEY.length() ? "" : message.substring(BEFORE_KEY.length(), end);
  }

  static String successor(String why) {
    String start = RefusalKind.RETIRED.start;
    return why.startsWith(start) ? why.substring(start.length()) : "";
  }
}
