package dev.memdi.node.erasure;

import dev.memdi.api.Consistency;
import dev.memdi.api.Finding;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.durable.journal.EmbeddedJournal;
import dev.memdi.leaderless.Partition;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.shard.ShardSpawner.ShardActors;
import dev.memdi.raft.ShardReplica;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.Submission;
import dev.memdi.store.ErasureMark;
import dev.memdi.table.layered.ReplicaStores;
import java.io.File;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/** The steps that erase one node's files. They block, and throw what they can't erase. */
public record NodeErasure(
    NodeParts parts,
    ActorSystem<?> system,
    List<ShardActors> shards,
    Map<Integer, ActorRef<ShardReplica.Command>> replicas,
    List<? extends ActorRef<? super Partition.Erase>> partitions) {
  private static final String INDEXES = "search-scratch";
  private static final String QUARANTINED = "damaged-.*";

  /** The snapshots of internal keyspaces have no values of clients. */
  private static final String REWRITTEN = "snapshot-(?!.*%2f\\.system%2f).*|" + INDEXES + "/.*";

  void erase(Erasure run) {
    files(QUARANTINED).forEach(it -> require(false, "inspect and delete the quarantined " + it));
    for (Finding finding : parts.board().findings().current()) {
      require(finding.kind() != Finding.Kind.UNUSED_DATA, finding.text());
    }
    if (!parts.settings().storesOnDisk()) {
      return;
    }
    var storage = parts.settings().node().storage();
    require(
        storage.hasEmbeddedJournal() && storage.hasEmbeddedSnapshots(),
        "memdi can't erase in another persistence plugin");
    List<String> old = files(REWRITTEN);
    Map<Integer, Long> marks = new HashMap<>();
    for (ShardActors shard : shards) { // in order: shard 0 first ends its transactions
      mark(run, shard, marks);
    }
    Map<String, Optional<ReplicaStores>> prepared = new ConcurrentHashMap<>();
    run.await(() -> ask(run, marks, false, prepared));
    run.awaitAllPrepared();

    Map<String, Optional<ReplicaStores>> saved = new ConcurrentHashMap<>();
    run.await(() -> ask(run, marks, true, saved));
    String last = files("journal-.*\\.seg").getLast();
    run.await(() -> {
      EmbeddedJournal.erase(system, storage.journal(), last);
      var _ = ask(run, marks, true, saved); // wakes idle logs
      // A segment that is compressed meanwhile gets another name, with the same number.
      Stream<String> ofJournal =
          files("journal-.*").stream().filter(it -> it.compareTo(last + "~") < 0);
      Stream<String> others = files(REWRITTEN).stream().filter(old::contains);
      return Stream.of(files(QUARANTINED).stream(), ofJournal, others).flatMap(it -> it).toList();
    });
    saved.values().forEach(stores -> stores.ifPresent(ReplicaStores::erase));
  }

  /** Finds the index that the shard's replicas must save. */
  private static void mark(Erasure run, ShardActors shard, Map<Integer, Long> marks) {
    var commit = new ControlRequest.DropStaleLocks(); // replaces the last decision
    var write = Submission.of(commit, Consistency.LINEARIZABLE, Duration.ofSeconds(30));
    submit(shard, write);
    submit(shard, write.with(ErasureMark.WRITE));
    run.await(() -> {
      if (submit(shard, write.with(ErasureMark.WRITE)) instanceof Result.Counted(long index)
          && index > 0) {
        marks.put(shard.number(), index);
        return List.of();
      }
      return List.of("expiries or pops");
    });
  }

  private static Result submit(ShardActors shard, Submission write) {
    var end = new CompletableFuture<Outcome>();
    shard.session().tell(new ShardSession.Submit(write.onOutcome(end::complete)));
    String failed = "shard " + shard.number() + ": ";
    return switch (end.join()) {
      case Outcome.Done done -> done.result();
      case Outcome.Refused(var why) -> throw new IllegalStateException(failed + why.message());
      case Outcome.Unknown(String why) -> throw new IllegalStateException(failed + why);
    };
  }

  /**
   * Asks each replica for its next step, and returns those that are not done.
   *
   * @param saves whether leaderless partitions save; before, they only spread their writes
   * @param done gets each replica that is, with the stores of its engine
   */
  private List<String> ask(
      Erasure run,
      Map<Integer, Long> marks,
      boolean saves,
      Map<String, Optional<ReplicaStores>> done) {
    replicas.forEach((shard, to) -> {
      long index = marks.getOrDefault(shard, 0L);
      to.tell(new ShardReplica.Erase(index, it -> done.put(to.path().name(), it)));
    });
    long begun = run.begunMillis();
    partitions.forEach(
        to -> to.tell(new Partition.Erase(begun, saves, it -> done.put(to.path().name(), it))));
    return Stream.concat(replicas.values().stream(), partitions.stream())
        .map(it -> it.path().name())
        .filter(name -> !done.containsKey(name))
        .toList();
  }

  private List<String> files(String pattern) {
    String data = parts.settings().node().storage().data();
    var top = Stream.ofNullable(new File(data).list()).flatMap(Stream::of);
    var indexes = Stream.ofNullable(new File(data, INDEXES).list()).flatMap(Stream::of);
    return Stream.concat(top, indexes.map(it -> INDEXES + "/" + it))
        .filter(name -> name.matches(pattern))
        .sorted()
        .toList();
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException(otherwise);
    }
  }
}
