package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes {@link Changes}. */
public final class ChangesCodec {
  private ChangesCodec() {}

  /** Whether any event has causes. Otherwise the format has no place for them. */
  public static boolean tellsCauses(Changes changes) {
    return changes.events().stream().anyMatch(event -> !event.causes().isEmpty());
  }

  public static void write(Changes changes, ByteWriter out) {
    boolean causes = tellsCauses(changes);
    out.putVarint(changes.shard());
    out.putVarint(changes.from());
    out.putVarint(changes.next());
    out.putBoolean(changes.gap());
    out.putVarint(changes.events().size());
    long previous = changes.from();
    for (Changes.Event event : changes.events()) {
      out.putKey(event.key());
      out.putSigned(event.revision().index() - previous);
      out.putOptional(event.value(), out::putBytes);
      if (causes) {
        out.putList(event.causes(), cause -> out.putVarint(cause.code()));
      }
      previous = event.revision().index();
    }
  }

  public static Changes read(ByteReader in, boolean causes) {
    int shard = (int) in.takeUpTo(Integer.MAX_VALUE, "a shard");
    long from = in.takeUpTo(Long.MAX_VALUE, "a revision");
    long next = in.takeUpTo(Long.MAX_VALUE, "a revision");
    boolean gap = in.takeBoolean();
    int count = in.takeCount("events");
    List<Changes.Event> events = new ArrayList<>(count);
    long revision = from;
    for (int i = 0; i < count; i++) {
      Key key = in.takeKey();
      revision += in.takeSigned();
      if (revision < 0) {
        throw new MalformedBytesException("an event's revision is negative: " + revision);
      }
      Optional<Bytes> value = in.takeBoolean() ? Optional.of(in.takeBytes()) : Optional.empty();
      List<Cause> ofEvent = causes ? in.takeList("causes", () -> takeCause(in)) : List.of();
      events.add(new Changes.Event(key, new Revision(revision), value, ofEvent));
    }
    return new Changes(shard, from, next, gap, events);
  }

  private static Cause takeCause(ByteReader in) {
    int code = (int) in.takeUpTo(Integer.MAX_VALUE, "a cause");
    return Cause.of(code).orElseThrow(() -> new MalformedBytesException("unknown cause " + code));
  }
}
