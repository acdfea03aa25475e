package dev.memdi.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testing.TckSuites;
import java.util.stream.Stream;
import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.japi.journal.JavaJournalSpec;
import org.apache.pekko.persistence.japi.snapshot.JavaSnapshotStoreSpec;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Pekko's contracts of a journal and a snapshot store, embedded and through the client. */
@Tag("cluster")
@SharesClusters
class ClusterTckTest {
  private static final String PLUGINS =
      """
      pekko.loglevel = WARNING
      pekko.test.single-expect-default = 30s
      pekko.persistence.journal.plugin = memdi-cluster-journal
      pekko.persistence.snapshot-store.plugin = memdi-cluster-snapshot-store
      """;

  private static Config embedded() {
    return ConfigFactory.parseString(PLUGINS + Applications.OWN_NODE).resolve();
  }

  private static Config remote() {
    int port = SharedClusters.threeNodes().ports().getFirst();
    return ConfigFactory.parseString(
        PLUGINS + "memdi-adapters.url = \"memdi://127.0.0.1:%d\"".formatted(port));
  }

  @TestFactory
  Stream<DynamicTest> embeddedJournal() {
    return TckSuites.run(new Journal(embedded()));
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicTest> remoteJournal() {
    return TckSuites.run(new Journal(remote()));
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicTest> embeddedSnapshotStore() {
    return TckSuites.run(new Snapshots(embedded()));
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicTest> remoteSnapshotStore() {
    return TckSuites.run(new Snapshots(remote()));
  }

  static final class Journal extends JavaJournalSpec {
    private static final long serialVersionUID = 1;

    Journal(Config config) {
      super(config);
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

  static final class Snapshots extends JavaSnapshotStoreSpec {
    private static final long serialVersionUID = 1;

    Snapshots(Config config) {
      super(config);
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
}
