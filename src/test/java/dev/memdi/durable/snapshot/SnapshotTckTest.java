package dev.memdi.durable.snapshot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.testing.TckSuites;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.japi.snapshot.JavaSnapshotStoreSpec;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Pekko's own contract of snapshot stores. */
class SnapshotTckTest {
  @TempDir private Path directory;

  @TestFactory
  Stream<DynamicTest> contract() {
    return TckSuites.run(new Spec(config(directory)));
  }

  private static Config config(Path directory) {
    return ConfigFactory.parseString(
        """
        pekko.loglevel = WARNING
        pekko.actor.allow-java-serialization = off
        pekko.persistence {
          journal.plugin = pekko.persistence.journal.inmem
          snapshot-store.plugin = memdi-snapshot-store
        }
        memdi-snapshot-store.directory = "%s"
        """
            .formatted(directory));
  }

  /** As ScalaTest wants it. */
  static final class Spec extends JavaSnapshotStoreSpec {
    private static final long serialVersionUID = 1L;

    Spec(Config config) {
      super(config);
    }

    @Override
    public CapabilityFlag supportsMetadata() {
      return CapabilityFlag.on();
    }
  }
}
