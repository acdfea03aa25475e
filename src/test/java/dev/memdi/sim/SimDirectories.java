package dev.memdi.sim;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Findings;
import dev.memdi.api.KeyspaceLayout;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.admission.AdmissionController;
import dev.memdi.cluster.admission.AdmissionRules;
import dev.memdi.cluster.admission.Identity;
import dev.memdi.cluster.admission.IdentityFile;
import dev.memdi.cluster.admission.NodeUsers;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.node.NodeGuardian;
import dev.memdi.node.storage.IdentityOnDisk;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.sim.disk.SimDisk;
import dev.memdi.sim.engine.NodeDisks;
import dev.memdi.sim.engine.SimNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The data directories of a simulated cluster whose nodes check them, as real ones do. An operator
 * can copy a directory and put it into any machine. The small files are on a disk of their own,
 * since their writers wait for it.
 */
final class SimDirectories {
  private static final Path DATA = Path.of("/data");

  /** A copy of a directory, by the names of its files. */
  record Image(
      SortedMap<String, String> logs,
      SortedMap<String, String> smallFiles,
      SortedMap<String, SortedMap<String, String>> stores) {
    static final Image EMPTY = new Image(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
  }

  /** How the node on a machine is started. */
  static final class Options {
    String node;
    String clusterName = "";
    boolean restored;
    boolean isEarlierRelease;

    private Options(String node) {
      this.node = node;
    }
  }

  private final AdmissionRules rules;
  private final long firstIncarnation;
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, Options> options = new TreeMap<>();
  private final Map<String, SimDisk> smallFiles = new TreeMap<>();
  private final Map<String, IdentityFile> open = new TreeMap<>();
  private final Map<String, Identity> identities = new TreeMap<>();
  private final Map<String, ActorRef<AdmissionController.Command>> admissionControllers =
      new TreeMap<>();
  private final Map<String, ClusterView> views = new TreeMap<>();
  private final Map<String, String> refusals = new TreeMap<>();
  private final Set<String> watched = new TreeSet<>();

  /**
   * @param firstIncarnation differs between clusters whose directories meet
   */
  SimDirectories(AdmissionRules rules, long firstIncarnation) {
    this.rules = rules;
    this.firstIncarnation = firstIncarnation;
  }

  long firstIncarnation() {
    return firstIncarnation;
  }

  Options options(String machine) {
    return options.computeIfAbsent(machine, Options::new);
  }

  /** Why the last process on that machine has ended by itself, if it has. */
  Optional<String> refusal(SimNode machine) {
    return Optional.ofNullable(refusals.get(machine.name()));
  }

  /** Returns the identity that the machine's process last read or wrote. */
  Identity identity(SimNode machine) {
    return identities.getOrDefault(machine.name(), Identity.NONE);
  }

  /** Claims the directory for a new process. Returns whether that may start. */
  boolean claim(SimNode machine, KeyspaceLayout keyspaces) {
    String name = machine.name();
    if (watched.add(name)) {
      machine.onKill(() -> smallFiles(machine).crash());
    }
    refusals.remove(name);
    admissionControllers.remove(name);
    try {
      Disk disk = smallFiles(machine).open();
      Optional<String> refusal = new DataDirectory(disk).claim(options(name).node, keyspaces);
      if (refusal.isPresent()) {
        refusals.put(name, refusal.get());
        smallFiles(machine).release();
        return false;
      }
      open.put(name, file(machine, new IdentityOnDisk(disk)));
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private IdentityFile file(SimNode machine, IdentityFile real) {
    boolean hasLogs = !machine.disks().at(DATA).names().isEmpty();
    Identity found =
        real.found().equals(Identity.NONE) && hasLogs ? Identity.INHERITED : real.found();
    identities.put(machine.name(), found);
    return new IdentityFile() {
      @Override
      public Identity found() {
        return found;
      }

      @Override
      public void write(Identity identity) throws IOException {
        real.write(identity);
        identities.put(machine.name(), identity);
      }
    };
  }

  /**
   * Starts the admission controller of a process, before its guardian runs.
   *
   * @param leave removes this node from the cluster
   * @param down removes another member
   */
  void guard(
      SimNode machine,
      ActorSystem<?> system,
      Peer self,
      int expect,
      ActorRef<NodeGuardian.Command> guardian,
      Runnable leave,
      Consumer<NodeId> down) {
    Options given = options(machine.name());
    if (given.isEarlierRelease) {
      return;
    }
    Consumer<String> stop =
        why -> {
          refusals.put(machine.name(), why);
          int life = machine.incarnation();
          machine
              .world()
              .schedule(
                  Duration.ofMillis(20),
                  () -> {
                    if (machine.alive() && machine.incarnation() == life) {
                      machine.kill();
                      leave.run();
                    }
                  });
        };
    admissionControllers.put(
        machine.name(),
        AdmissionController.start(
            system,
            new AdmissionController.Node(
                self.id(),
                self.address(),
                given.clusterName,
                expect,
                given.restored,
                true,
                open.get(machine.name()),
                () -> new NodeUsers(NodeUsers.Own.NOTHING, false)),
            new SimClock(machine),
            rules,
            new AdmissionController.Actions(
                view -> guardian.tell(new NodeGuardian.ViewChanged(view)),
                stop,
                address -> seenAt(address, machine).forEach(down),
                new Findings())));
  }

  /** Pekko marks the member as down that the node sees at an address, and no later process. */
  private List<NodeId> seenAt(String address, SimNode machine) {
    return views.get(machine.name()).nodes().stream()
        .filter(node -> node.address().equals(address))
        .map(ClusterView.Node::id)
        .toList();
  }

  /** Passes the view to the machine's admission controller. Returns whether it has one. */
  boolean show(SimNode machine, ClusterView view) {
    views.put(machine.name(), view);
    Optional<ActorRef<AdmissionController.Command>> controller =
        Optional.ofNullable(admissionControllers.get(machine.name()));
    controller.ifPresent(actor -> actor.tell(new AdmissionController.ViewChanged(view)));
    return controller.isPresent();
  }

  /** Takes a snapshot of the machine's volume, while its process may run. */
  Image copy(SimNode machine) {
    SimDisk disk = machine.disks().at(DATA);
    return new Image(
        files(disk),
        files(smallFiles(machine)),
        disk.hasEngine() ? disk.engine().image() : new TreeMap<>());
  }

  /** Replaces the directory of a machine that is down. */
  void restore(SimNode machine, Image image) {
    String place = DATA.toAbsolutePath().normalize().toString();
    machine.disks().putIn(new NodeDisks.Contents(new TreeMap<>(Map.of(place, disk(image.logs())))));
    smallFiles.put(machine.name(), disk(image.smallFiles()));
    if (!image.stores().isEmpty()) {
      machine.disks().at(DATA).engine().restore(image.stores());
    }
  }

  private SimDisk smallFiles(SimNode machine) {
    return smallFiles.computeIfAbsent(machine.name(), _ -> new SimDisk(random.split()));
  }

  private static SortedMap<String, String> files(SimDisk disk) {
    SortedMap<String, String> files = new TreeMap<>();
    disk.names().stream()
        // a quarantined log matters only where it keeps a damaged store from being deleted
        .filter(name -> disk.hasEngine() || !name.contains("/"))
        .forEach(name -> files.put(name, HexFormat.of().formatHex(disk.content(name))));
    return files;
  }

  private SimDisk disk(Map<String, String> files) {
    SimDisk filled = new SimDisk(random.split());
    try {
      Disk disk = filled.open();
      for (Map.Entry<String, String> each : files.entrySet()) {
        try (DiskFile file = disk.create(each.getKey(), 0)) {
          file.write(ByteBuffer.wrap(HexFormat.of().parseHex(each.getValue())), 0);
          file.force().toCompletableFuture().join();
        }
      }
      disk.forceNames().toCompletableFuture().join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    filled.release();
    return filled;
  }
}
