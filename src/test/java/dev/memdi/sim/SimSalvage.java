package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.durable.ReadOnlyLogs;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.recovery.salvage.Salvage;
import dev.memdi.recovery.salvage.SalvageOutput;
import dev.memdi.recovery.salvage.SalvageReport;
import dev.memdi.recovery.salvage.SalvageRules;
import dev.memdi.recovery.salvage.Survivors;
import dev.memdi.sim.disk.SimDisk;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Salvages the default keyspace from the disks of dead machines, and checks that none changes. */
final class SimSalvage {
  record Salvaged(Map<Key, Bytes> values, SalvageReport report) {}

  private final Keyspace keyspace;
  private final List<SimNode> machines;
  private final SplittableRandom random = new SplittableRandom(0);
  private final List<String> opened = new ArrayList<>(); // stores on the machines' own disks
  private List<KeyspaceShards> notes;
  private boolean copiesStores = true;
  private Optional<String> damaged = Optional.empty();

  SimSalvage(Cluster cluster, List<SimNode> machines) {
    this.keyspace = cluster.settings().cluster().keyspaces().inOrder().getFirst();
    this.machines = machines;
    this.notes = machines.stream().map(it -> cluster.notes(it).shardsOf(keyspace)).toList();
  }

  /** All machines have this note, whatever their logs have. */
  SimSalvage withNote(KeyspaceShards note) {
    notes = List.of(note);
    return this;
  }

  /** Plants the bug that stores are opened in place. */
  SimSalvage withoutCopies() {
    copiesStores = false;
    return this;
  }

  /** The replicas of that machine fail after their first page of keys. */
  SimSalvage withDamageIn(SimNode machine) {
    damaged = Optional.of(machine.name());
    return this;
  }

  Salvaged salvage(SalvageRules rules) {
    Map<String, Object> before = contents();
    Values values = new Values();
    SalvageReport report;
    try {
      List<Survivors.Node> nodes = new ArrayList<>();
      for (SimNode machine : machines) {
        nodes.add(open(machine));
      }
      var stored =
          new Survivors.StoredKeyspace("default", "", keyspace, Optional.empty(), "sim", notes);
      var survivors =
          new Survivors(nodes, List.of(stored), ClusterCatalog.NONE, List.of(), () -> {});
      report = new Salvage(survivors, rules, ShardReplay.Spill.NEVER, values).run(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      machines.forEach(machine -> diskOf(machine).release());
    }
    assertThat(opened).as("salvage changes no source, but an engine writes as it opens").isEmpty();
    assertThat(contents().equals(before)).as("salvage changes no source file").isTrue();
    return new Salvaged(values.all, report);
  }

  private static SimDisk diskOf(SimNode machine) {
    return machine.disks().at(Path.of("/data"));
  }

  private Map<String, Object> contents() {
    Map<String, Object> contents = new TreeMap<>();
    for (SimNode machine : machines) {
      SimDisk disk = diskOf(machine);
      disk.names().forEach(name -> contents.put(machine + name, Bytes.wrap(disk.content(name))));
      contents.put(machine.name(), disk.hasEngine() ? disk.engine().image() : "");
    }
    return contents;
  }

  private Survivors.Node open(SimNode machine) throws IOException {
    SimDisk disk = diskOf(machine);
    Disk files = disk.open();
    ReadOnlyLogs logs = new ReadOnlyLogs(files, files, (_, name) -> subdirectory(disk, name));
    return new Survivors.Node(
        machine.name(),
        machine.name(),
        logs,
        _ -> disk.hasEngine() ? copies(disk.engine()) : Survivors.Copies.NONE);
  }

  private Survivors.Copies copies(SimEngine original) {
    original.setFaults((_, store) -> opened.add(store));
    SimEngine engine = copiesStores ? new SimEngine(random) : original;
    if (copiesStores) {
      engine.restore(original.image());
    }
    var stores = new ReplicaStores("sim", engine, "salvage", random::nextLong, FlushRules.SOUND);
    return new Survivors.Copies(Optional.of(stores), engine::close);
  }

  private Disk subdirectory(SimDisk disk, String name) throws IOException {
    Disk copy = new SimDisk(random).open();
    for (String path : disk.names()) {
      if (path.startsWith(name + "/") && path.length() > name.length() + 1) {
        try (DiskFile file = copy.create(path.substring(name.length() + 1), 0)) {
          file.write(ByteBuffer.wrap(disk.content(path)), 0);
        }
      }
    }
    return copy;
  }

  private final class Values implements SalvageOutput {
    final Map<Key, Bytes> all = new TreeMap<>();
    private final Map<Key, Bytes> ofShard = new TreeMap<>();
    private boolean readsDamaged;

    @Override
    public void beginShard(int number, long revision) {
      ofShard.clear();
    }

    @Override
    public void page(List<Result.Entry> entries, boolean collections) {
      if (readsDamaged && !ofShard.isEmpty()) {
        throw EngineException.damage("a bad block", null);
      }
      entries.forEach(entry -> ofShard.put(entry.key(), entry.value()));
    }

    @Override
    public void discardShard() {}

    @Override
    public long endShard() {
      all.putAll(ofShard);
      return ofShard.size();
    }

    @Override
    public void progress(String work) {
      readsDamaged = damaged.filter(name -> work.endsWith(" in " + name)).isPresent();
    }
  }
}
