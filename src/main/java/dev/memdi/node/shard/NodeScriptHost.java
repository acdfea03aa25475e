package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.config.LiveSettings;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.guard.SizeCheck;
import dev.memdi.script.ScriptHost;
import dev.memdi.statistics.NodeStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Gives scripts the limits, the channels and the statistics of this node. */
final class NodeScriptHost implements ScriptHost {
  private final LiveSettings live;
  private final Channels channels;
  private final NodeStatistics statistics;
  private final Clock clock;
  private volatile boolean hasPublished; // a large message, since the channels were last free

  NodeScriptHost(LiveSettings live, Channels channels, NodeStatistics statistics, Clock clock) {
    this.live = live;
    this.channels = channels;
    this.statistics = statistics;
    this.clock = clock;
  }

  @Override
  public Optional<Refusal> refuse(Step step) {
    return SizeCheck.refuse(step, live.get().limits());
  }

  @Override
  public long subscribers(boolean sharded, Bytes channel) {
    return channels.receivers(sharded, channel);
  }

  @Override
  public Map<Bytes, ? extends Set<?>> subscriptions(Subscribed kind) {
    return switch (kind) {
      case CHANNELS -> channels.subscribers().ofChannels();
      case SHARD_CHANNELS -> channels.subscribers().ofShardChannels();
      case PATTERNS -> channels.subscribers().ofPatterns();
    };
  }

  @Override
  public void publish(boolean sharded, Bytes channel, Bytes message) {
    var _ = channels.publish(sharded, channel, message);
    if (message.length() > Channels.SMALL) {
      hasPublished = true;
    }
  }

  @Override
  public boolean publishesTooFast() {
    if (hasPublished && !channels.isCongested(clock.epochMillis())) {
      hasPublished = false;
    }
    return hasPublished;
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
