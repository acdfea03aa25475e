package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.config.LiveSettings;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.guard.SizeCheck;
import dev.memdi.script.ScriptHost;
import java.util.Optional;

/** Gives scripts the limits and the channels of this node. */
record NodeScriptHost(LiveSettings live, Channels channels) implements ScriptHost {
  @Override
  public Optional<Refusal> refuse(Step step) {
    return SizeCheck.refuse(step, live.get().limits());
  }

  @Override
  public long subscribers(boolean sharded, Bytes channel) {
    return channels.receivers(sharded, channel);
  }

  @Override
  public void publish(boolean sharded, Bytes channel, Bytes message) {
    var _ = channels.publish(sharded, channel, message);
  }
}
