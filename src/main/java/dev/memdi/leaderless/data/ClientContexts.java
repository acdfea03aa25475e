package dev.memdi.leaderless.data;

import dev.memdi.api.Context;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.CompressedContext;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.wire.ContextCodec;
import java.util.Optional;

/**
 * What clients have seen of keys. They get that with a read, and pass it on with a write, at any
 * node and any time later.
 */
final class ClientContexts {
  private final ContextCodec codec;
  private final PartitionState state;
  private final RetiredWriters retired;

  ClientContexts(String keyspace, PartitionState state, RetiredWriters retired) {
    this.codec = new ContextCodec(keyspace);
    this.state = state;
    this.retired = retired;
  }

  /** What this replica has seen of a key. */
  Context of(Key key) {
    retired.update(state.versionVector());
    return codec.write(
        key, CompressedContext.of(state.context(key), state.get(TableKeys.of(key)), retired));
  }

  /** Empty if it is not a context of this key, or only a part of one. */
  Optional<Replaced> read(Key key, Context context) {
    return codec
        .read(key, context)
        .map(seen -> {
          retired.update(state.versionVector());
          return seen.expand(state.seen(TableKeys.of(key)), retired);
        });
  }
}
