package dev.memdi.recovery.salvage;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.command.Popped;
import dev.memdi.recovery.salvage.Survivors.StoredKeyspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the generation of a keyspace to salvage: the newest that was opened, or named by a
 * retirement. The notes of nodes only follow these logs, so they may name an earlier one.
 *
 * <p>If the directories have only a part of that generation, and all of its predecessor, the
 * predecessor is taken. It has every key as of the switch.
 */
final class GenerationChoice {
  private final SalvageRules rules;
  private final List<ShardGeneration> noted;
  private final List<GenerationLogs> served = new ArrayList<>(); // the oldest first
  private final int certain; // of these, the number that a node has noted as retired or serving
  private final int chosen;

  GenerationChoice(Salvage.Context context, StoredKeyspace keyspace) throws IOException {
    this.rules = context.rules();

    this.noted =
        keyspace.notes().stream()
            .flatMap(note -> Stream.concat(note.listed().stream(), note.unlisted().stream()))
            .distinct()
            .sorted(Comparator.comparingInt(ShardGeneration::first))
            .toList();
    KeyspaceShards newest =
        keyspace.notes().stream()
            .max(
                Comparator.comparingInt((KeyspaceShards note) -> note.serving().first())
                    .thenComparingInt(note -> -note.retired().size()))
            .orElse(KeyspaceShards.initial(keyspace.keyspace()));
    for (ShardGeneration retired : newest.retired()) {
      served.add(new GenerationLogs(context, keyspace.in(retired)));
    }
    served.add(new GenerationLogs(context, keyspace.in(newest.serving())));
    this.certain = served.size();
    for (ShardGeneration generation : noted) {
      if (generation.isAfter(newest.serving())) {
        GenerationLogs later = new GenerationLogs(context, keyspace.in(generation));
        if (rules.hasServed(later.wasOpened() || served.getLast().names(generation))) {
          served.add(later);
        }
      }
    }
    int last = served.size() - 1;
    this.chosen = last > 0 && !isWhole(last) && isWhole(last - 1) ? last - 1 : last;
  }

  private boolean isWhole(int position) {
    GenerationLogs logs = served.get(position);
    // A later leader may have replaced a retirement that only a minority's log has.
    boolean isCommitted =
        position < certain
            || logs.wasOpened()
            || served.get(position - 1).shards.stream().limit(1).allMatch(ShardLogs::hasMajority);
    boolean isLoaded =
        !rules.requiresAllLoads() || logs.hasAllLoads(/* mayBeFirst= */ position == 0);
    return isCommitted && isLoaded && !logs.hasLostShard();
  }

  GenerationLogs logs() {
    return served.get(chosen);
  }

  boolean isNewest() {
    return chosen == served.size() - 1;
  }

  /** Whether the choice has considered that generation. */
  boolean knows(ShardGeneration generation) {
    return noted.contains(generation);
  }

  /** The tickets of pops stay in the retired shards, although their keys have moved. */
  List<Popped> popsOfRetired() {
    return served.subList(0, chosen).stream()
        .flatMap(logs -> logs.unconfirmedPops().stream())
        .toList();
  }

  /** Reports what the choice of a predecessor costs. */
  void judge(SalvageReport into) {
    if (!isNewest()) {
      GenerationLogs newest = served.getLast();
      boolean hasServed = certain == served.size() || newest.wasOpened() || newest.hasLostShard();
      (hasServed ? into.losses : into.warnings)
          .add(
              ("keyspace %s lacks any writes after its resharding: these directories have only a part"
                      + " of its new shards %d to %d, so its old shards are used")
                  .formatted(
                      newest.keyspace.name(),
                      newest.generation.first(),
                      newest.generation.end() - 1));
    }
  }
}
