package dev.memdi.node;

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
import dev.memdi.store.StateMachine;
import dev.memdi.table.layered.ReplicaStores;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** One node's steps of an {@link Erasure}. They block. */
record NodeErasure(
    NodeParts parts,
    ActorContext<?> guardian,
    List<ShardActors> shards,
    Map<Integer, ActorRef<ShardReplica.Command>> replicas,
    List<? extends ActorRef<? super Partition.Erase>> partitions) {
  void erase(Erasure run) {
    files("damaged-.*").forEach(it -> require(false, "inspect and delete the quarantined " + it));
    var findings = parts.board().findings().current();
    findings.forEach(it -> require(it.kind() != Finding.Kind.UNUSED_DATA, it.text()));
    if (!parts.settings().storesOnDisk()) {
      return;
    }
    var storage = parts.settings().node().storage();
    boolean isOwn = storage.hasEmbeddedJournal() && storage.hasEmbeddedSnapshots();
    require(isOwn, "memdi can't erase in another persistence plugin");
    List<String> old = files("snapshot-(?!.*%2f\\.system%2f).*|search-scratch/.*");
    for (ShardActors shard : shards) { // in order: shard 0 first ends its transactions
      var commit = new ControlRequest.DropStaleLocks(); // replaces the last decision
      var write = Submission.of(commit, Consistency.LINEARIZABLE, Duration.ofSeconds(30));
      List.of(write, write.with(StateMachine.ERASURE_MARK)).forEach(it -> submit(shard, it));
      run.await(() -> {
        run.marks.put(shard.number(), submit(shard, write.with(StateMachine.ERASURE_MARK)));
        return run.marks.containsValue(0L) ? List.of("expiries or pops") : List.of();
      });
    }
    Map<String, Optional<ReplicaStores>> prepared = new ConcurrentHashMap<>();
    Map<String, Optional<ReplicaStores>> saved = new ConcurrentHashMap<>();
    run.await(() -> ask(run, false, prepared));
    run.awaitAll("2 waits until no node can send a deleted value");
    run.await(() -> ask(run, true, saved));
    String last = files("journal-.*\\.seg").getLast();
    run.await(() -> {
      EmbeddedJournal.erase(guardian.getSystem(), storage.journal(), last);
      var _ = ask(run, true, saved); // wakes idle logs
      var left = files("damaged-.*|journal-.*|snapshot-.*|search-scratch/.*").stream();
      return left.filter(it -> old.contains(it) || it.compareTo(last + "~") < 0).toList();
    });
    saved.values().forEach(stores -> stores.ifPresent(ReplicaStores::erase));
  }

  private static long submit(ShardActors shard, Submission write) {
    var end = new CompletableFuture<Outcome>();
    shard.session().tell(new ShardSession.Submit(write.onOutcome(end::complete)));
    require(end.join() instanceof Outcome.Done, "shard " + shard.number() + ": " + end.join());
    return end.join() instanceof Outcome.Done(Result.Counted(long index), _) ? index : 0;
  }

  /** Asks each replica for its next step, and returns those that are not done. */
  private List<String> ask(Erasure run, boolean saves, Map<String, Optional<ReplicaStores>> done) {
    replicas.forEach((shard, to) -> {
      long index = run.marks.getOrDefault(shard, 0L);
      to.tell(new ShardReplica.Erase(index, it -> done.put(to.path().name(), it)));
    });
    long begun = run.question.number();
    partitions.forEach(
        to -> to.tell(new Partition.Erase(begun, saves, it -> done.put(to.path().name(), it))));
    var all = Stream.concat(replicas.values().stream(), partitions.stream());
    return all.map(it -> it.path().name()).filter(name -> !done.containsKey(name)).toList();
  }

  private List<String> files(String pattern) {
    String data = parts.settings().node().storage().data();
    var top = Stream.ofNullable(new File(data).list()).flatMap(Stream::of);
    var indexes = Stream.ofNullable(new File(data, "search-scratch").list()).flatMap(Stream::of);
    var names = Stream.concat(top, indexes.map("search-scratch/"::concat));
    return names.filter(name -> name.matches(pattern)).sorted().toList();
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException(otherwise);
    }
  }
}
