package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.hash.HashConverter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A restore that keeps the deadlines of a backup. */
class RestoredTtlsTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final List<Element> FIELDS =
      List.of(field("expired", HOUR / 2), field("living", 3 * HOUR));

  private static Element field(String name, long millis) {
    byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    return new Element(Bytes.utf8(name), Bytes.wrap(value));
  }

  /** Part 0 has the values of the fields, and part 1 their TTLs. The key has five hours left. */
  private static Result.Entry hash(int part) {
    Bytes encoded = new CollectionPart(CollectionType.HASH, part, part == 0, FIELDS).toBytes();
    return new Result.Entry(
        Key.utf8("hash"), encoded, new Revision(1), Optional.of(Duration.ofHours(5)));
  }

  @Test
  void keyAndFieldsLoseTheTimeSinceTheBackup() {
    long madeAt = System.currentTimeMillis() - HOUR;

    List<Result.Entry> parts = RestoredTtls.since(madeAt).now(List.of(hash(0), hash(1)), true);

    long maxAge = System.currentTimeMillis() - madeAt;
    assertThat(parts.getFirst().value()).as("the values").isEqualTo(hash(0).value());
    assertThat(parts.getFirst().ttl().orElseThrow().toMillis())
        .isBetween(5 * HOUR - maxAge, 4 * HOUR);
    List<Element> ttls = HashConverter.ttls(CollectionPart.of(parts.getLast().value()));
    assertThat(ttls).extracting(ttl -> ttl.name().utf8()).containsExactly("expired", "living");
    assertThat(HashConverter.millisLeft(ttls.getFirst())).as("the expired field").isZero();
    assertThat(HashConverter.millisLeft(ttls.getLast())).isBetween(3 * HOUR - maxAge, 2 * HOUR);
  }

  @Test
  void clockThatIsBehindTheBackupProlongsNoTtl() {
    RestoredTtls ttls = RestoredTtls.since(System.currentTimeMillis() + HOUR);

    assertThat(ttls.now(List.of(hash(1)), true)).containsExactly(hash(1));
  }
}
