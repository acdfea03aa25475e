package dev.memdi.durable.disk;

import java.nio.file.Path;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.setup.Setup;

/**
 * Replaces {@link FileDisk} in an actor system by another kind of disk, such as the simulator's.
 */
public final class DiskSetup extends Setup {
  /** Opens the disk for a directory. */
  public interface Opener {
    Disk open(Path directory) throws java.io.IOException;
  }

  private final Opener opener;
  private final Stamps stamps;

  public DiskSetup(Opener opener, Stamps stamps) {
    this.opener = opener;
    this.stamps = stamps;
  }

  static Optional<DiskSetup> of(ActorSystem system) {
    return system.settings().setup().get(DiskSetup.class);
  }

  /** The stamps for events and snapshots of an actor system. */
  public static Stamps stamps(ActorSystem system) {
    return of(system).map(setup -> setup.stamps).orElse(Stamps.OF_PEKKO);
  }

  public Opener opener() {
    return opener;
  }
}
