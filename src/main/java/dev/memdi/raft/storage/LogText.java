package dev.memdi.raft.storage;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes the contents of a replica's log as text for people. */
public final class LogText {
  private LogText() {}

  /** One line for an event of a log or the header of a snapshot. */
  public static String of(Object kept) {
    return switch (kept) {
      case LogEvent event -> of(event.change());
      case DurableState state -> of(state);
      default -> "a " + kept.getClass().getSimpleName();
    };
  }

  private static String of(DurableChange change) {
    return switch (change) {
      case DurableChange.Created created ->
          "%s as %s; the initial voters are %s"
              .formatted(
                  created.initialVoter() ? "created" : "joined",
                  created.self(),
                  names(created.initialVoters()));
      case DurableChange.Discarded _ -> "discarded: the replica holds no data";
      case DurableChange.Exposed _ -> "entries after this are acknowledged before their fsync";
      case DurableChange.Settled _ -> "clean shutdown: no acknowledged entry is missing";
      case DurableChange.TermAdvanced advanced ->
          "term %d, %s"
              .formatted(
                  advanced.term(),
                  advanced.vote().map(node -> "voted for " + node).orElse("no vote"));
      case DurableChange.EntriesAppended appended -> of(appended.entries());
      case DurableChange.TailRemoved removed ->
          "entries from %d on removed".formatted(removed.from());
      case DurableChange.SnapshotInstalled(Log.Base base) ->
          "a snapshot up to %d of term %d replaces the log, members %s"
              .formatted(base.index(), base.term(), members(base.configuration()));
    };
  }

  private static String of(DurableState state) {
    return "%s, term %d, %s, log %s%s"
        .formatted(
            state.created().map(created -> "replica " + created.self()).orElse("no replica"),
            state.term(),
            state.vote().map(node -> "voted for " + node).orElse("no vote"),
            state.log(),
            state.exposed() ? ", acknowledges entries before their fsync" : "");
  }

  private static String of(List<Entry> entries) {
    if (entries.isEmpty()) {
      return "no entries";
    }
    List<String> runs = new ArrayList<>();
    int start = 0;
    for (int i = 1; i <= entries.size(); i++) {
      if (i == entries.size() || entries.get(i).term() != entries.get(start).term()) {
        runs.add(run(entries.subList(start, i)));
        start = i;
      }
    }
    return String.join("; ", runs);
  }

  /** Entries of one term. */
  private static String run(List<Entry> entries) {
    long first = entries.getFirst().first();
    long last = entries.getLast().last();
    String range = first == last ? "entry " + first : "entries %d..%d".formatted(first, last);
    String special = entries.stream().map(LogText::special).collect(Collectors.joining());

    long bytes = Entry.totalBytes(entries);
    return "%s of term %d, %d bytes%s".formatted(range, entries.getFirst().term(), bytes, special);
  }

  private static String special(Entry entry) {
    return switch (entry.payload()) {
      case Payload.NoOp _ -> ", %d begins the term".formatted(entry.first());
      case Payload.Skip _ -> ", %d to %d are skipped".formatted(entry.first(), entry.last());
      case Payload.Reconfigure(Configuration configuration) ->
          ", %d sets the members to %s".formatted(entry.first(), members(configuration));
      case Payload.Commands commands ->
          commands.bursts().stream().map(LogText::reshardingSteps).collect(Collectors.joining());
    };
  }

  /**
   * Names the messages that may change the phase of the shard. The shard may have rejected them.
   */
  private static String reshardingSteps(Burst burst) {
    StringBuilder text = new StringBuilder();
    try {
      if (BurstContent.of(burst) == BurstContent.COORDINATION) {
        new BurstDecoder(burst)
            .forEachRemaining(command -> {
              if (command instanceof LoggedCommand.Client client
                  && client.write() instanceof Operation.Coordination(Bytes message)) {
                text.append(reshardingStep(message));
              }
            });
      }
      return text.toString();
    } catch (MalformedBytesException e) {
      return text.toString(); // the log of a later release must still be listed
    }
  }

  private static String reshardingStep(Bytes message) {
    if (!ReshardingCodec.isMessage(message)) {
      return TransactionCodec.readMessage(message)
          .ownEffects()
          .flatMap(effects -> ShardEffects.read(effects).successor())
          .map(successor -> ", asks to retire for generation " + successor)
          .orElse("");
    }
    return switch (ReshardingCodec.readMessage(message)) {
      case ReshardingMessage.BeginLoading _ -> ", asks to begin loading";
      case ReshardingMessage.Open _ -> ", asks to open";
      case ReshardingMessage.Cancel cancel -> ", asks to cancel generation " + cancel.successor();
      default -> "";
    };
  }

  private static String names(ShardBootstrap.InitialVoters initialVoters) {
    return initialVoters.peers().stream().map(Peer::id).map(Object::toString).toList().toString();
  }

  private static String members(Configuration configuration) {
    return configuration.members().stream()
        .map(member -> member.id() + (member.voter() ? "" : " (learner)"))
        .toList()
        .toString();
  }
}
