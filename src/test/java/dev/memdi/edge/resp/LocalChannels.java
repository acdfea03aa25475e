package dev.memdi.edge.resp;

import dev.memdi.api.Bytes;
import dev.memdi.pubsub.Channels;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Delivers every message at once, within one node. */
final class LocalChannels implements Channels {
  private volatile @Nullable Listener listener;

  @Override
  public long publish(boolean sharded, Bytes channel, Bytes message) {
    Audience audience = Objects.requireNonNull(listener).audience(sharded, channel);
    audience.tell(message);
    return audience.size();
  }

  @Override
  public long receivers(boolean sharded, Bytes channel) {
    return Objects.requireNonNull(listener).audience(sharded, channel).size();
  }

  @Override
  public void listen(Listener chosen) {
    listener = chosen;
  }
}
