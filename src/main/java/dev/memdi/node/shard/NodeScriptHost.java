package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.command.CommandInfo;
import dev.memdi.command.Subscribed;
import dev.memdi.command.scan.Cursors;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.guard.SizeCheck;
import dev.memdi.script.ScriptHost;
import dev.memdi.statistics.NodeStatistics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gives scripts the commands, limits, channels, cursors and statistics of this node.
 *
 * @param shared the position of the last note to other nodes that a script has caused
 */
record NodeScriptHost(
    LiveSettings live,
    Channels channels,
    NodeStatistics statistics,
    ClusterLimits limits,
    Cursors cursors,
    MemoryAccount account,
    AtomicLong shared)
    implements ScriptHost {
  @Override
  public Optional<? extends CommandInfo> command(List<Bytes> arguments) {
    return StandardCommands.table().find(arguments);
  }

  @Override
  public int commandCount() {
    return StandardCommands.table().topLevel().size();
  }

  @Override
  public int level() {
    return limits.usableLevel();
  }

  @Override
  public Optional<Refusal> refuse(Step step) {
    Optional<Refusal> early = FeatureCheck.ofLevel(level(), step);
    return early.isPresent() ? early : SizeCheck.refuse(step, live.get().limits());
  }

  @Override
  public Optional<String> info(List<Bytes> arguments, boolean detailed) {
    return statistics.info().map(source -> source.text(arguments, detailed));
  }

  @Override
  public long subscribers(boolean sharded, Bytes channel) {
    return channels.receivers(sharded, channel);
  }

  @Override
  public long subscribers(Subscribed kind, Bytes name) {
    return channels.subscribers(kind, name);
  }

  @Override
  public List<Bytes> subscriptions(Subscribed kind) {
    return channels.names(kind);
  }

  @Override
  public int countPatterns() {
    return channels.countNames(Subscribed.PATTERNS);
  }

  @Override
  public void publish(boolean sharded, Bytes channel, Bytes message) {
    long before = channels.peers().position();
    var _ = channels.publish(sharded, channel, message);
    if (channels.peers().position() != before) {
      awaitPeers();
    }
  }

  @Override
  public void awaitPeers() {
    shared.accumulateAndGet(channels.peers().position(), Math::max);
  }

  @Override
  public void whenShared(Runnable then) {
    channels.peers().whenHandled(shared.get(), then);
  }

  @Override
  public boolean publishesTooFast() {
    return channels.isCongestedForScripts();
  }

  @Override
  public void countCalls(String command, int calls, int rejected, int failed) {
    statistics.scripts().countCalls(command, calls, rejected, failed);
  }

  @Override
  public void countErrors(String code, int times) {
    statistics.scripts().countErrors(code, times);
  }
}
