package dev.memdi.cli.backup;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.hash.HashConverter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/** Gives the entries of a backup the TTLs with which they are written. */
public interface RestoredTtls {
  /** Each key and field gets the TTL that it had left in the backup. */
  RestoredTtls RESTARTED = (entries, _) -> entries;

  /** The entries as they must be written now. A TTL of zero has ended. */
  List<Result.Entry> now(List<Result.Entry> entries, boolean collections);

  /** Keys and fields keep their deadlines. Their TTLs in the backup count from that Unix time. */
  static RestoredTtls since(long millis) {
    return (entries, collections) -> {
      long age = System.currentTimeMillis() - millis;
      return entries.stream()
          .map(entry ->
              new Result.Entry(
                  entry.key(),
                  collections ? withOlderFields(entry.value(), age) : entry.value(),
                  entry.revision(),
                  entry.ttl().map(ttl -> Duration.ofMillis(left(ttl.toMillis(), age)))))
          .toList();
    };
  }

  private static Bytes withOlderFields(Bytes encoded, long age) {
    CollectionPart part = CollectionPart.of(encoded);
    List<Element> ttls = HashConverter.ttls(part).stream().map(it -> older(it, age)).toList();
    return ttls.isEmpty()
        ? encoded
        : new CollectionPart(part.type(), part.part(), part.first(), ttls).toBytes();
  }

  private static Element older(Element ttl, long age) {
    long left = left(HashConverter.millisLeft(ttl), age);
    return new Element(
        ttl.name(), Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(left).array()));
  }

  /** A clock that is behind the backup's time prolongs no TTL. */
  private static long left(long ttl, long age) {
    return Math.max(0, ttl - Math.max(0, age));
  }
}
