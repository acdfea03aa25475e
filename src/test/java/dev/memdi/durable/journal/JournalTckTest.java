package dev.memdi.durable.journal;

import com.typesafe.config.ConfigFactory;
import dev.memdi.testing.TckSuites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.japi.journal.JavaJournalSpec;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Pekko's own contract of a journal. */
class JournalTckTest {
  /** As ScalaTest needs it: public, and made by the suite's own means. */
  public static final class Contract extends JavaJournalSpec {
    private static final long serialVersionUID = 1;

    public Contract(Path directory) {
      super(
          ConfigFactory.parseString(
              """
              pekko.persistence.journal.plugin = memdi-journal
              pekko.persistence.snapshot-store.plugin = pekko.persistence.snapshot-store.local
              pekko.persistence.snapshot-store.local.dir = "%s/snapshots"
              pekko.actor.allow-java-serialization = off
              memdi-journal { directory = "%s/journal", segment-bytes = 64KiB }
              """
                  .formatted(directory, directory)));
    }

    @Override
    public CapabilityFlag supportsRejectingNonSerializableObjects() {
      return CapabilityFlag.on();
    }

    @Override
    public CapabilityFlag supportsSerialization() {
      return CapabilityFlag.on();
    }

    @Override
    public CapabilityFlag supportsMetadata() {
      return CapabilityFlag.on();
    }
  }

  @TestFactory
  Stream<DynamicTest> theJournalKeepsPekkosContract() throws IOException {
    Path directory = Files.createTempDirectory("journal-tck");
    return TckSuites.run(new Contract(directory));
  }
}
