package dev.memdi.leaderless.log;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.wire.StatesCodec;
import java.io.NotSerializableException;

/**
 * Serializes the events in the logs of partitions, and the heads of their snapshots. Registered in
 * {@code reference.conf}. Everything that it has ever written stays readable.
 */
public final class PartitionLogSerializer extends ActorMessageSerializer<PartitionEvent> {
  /** Stored in every journal, so it must never change. */
  public static final int IDENTIFIER = 4115;

  private static final String BEGUN = "b1";
  private static final String KEYS = "k1";
  private static final String SYNCED = "p1";
  private static final String COMPLETE_OF_MANY = "c3"; // with the number of replicas
  private static final String COMPLETE = "c2";
  private static final String COMPLETE_EVERYWHERE = "c1"; // without an epoch

  public PartitionLogSerializer() {
    super(IDENTIFIER, PartitionEvent.class, "change in the log of a partition");
  }

  @Override
  protected String nameOf(PartitionEvent event) {
    return switch (event.change()) {
      case StoredChange.Begun begun -> BEGUN;
      case StoredChange.Keys keys -> KEYS;
      case StoredChange.Synced synced -> SYNCED;
      case StoredChange.Complete complete ->
          complete.replicaCount() > 0 ? COMPLETE_OF_MANY : COMPLETE;
    };
  }

  @Override
  protected void write(PartitionEvent event, ByteWriter out) {
    switch (event.change()) {
      case StoredChange.Begun begun -> {}
      case StoredChange.Keys keys -> StatesCodec.write(keys.put(), out);
      case StoredChange.Synced synced -> StatesCodec.write(synced.page(), out);
      case StoredChange.Complete complete -> {
        out.putBoolean(complete.complete());
        out.putVarint(complete.epoch());
        if (complete.replicaCount() > 0) {
          out.putVarint(complete.replicaCount());
        }
      }
    }
  }

  @Override
  protected PartitionEvent read(String name, ByteReader in) throws NotSerializableException {
    return switch (name) {
      case BEGUN -> new PartitionEvent.Forced(new StoredChange.Begun());
      case KEYS ->
          new PartitionEvent.Encoded(
              in.takeRest(),
              all -> new StoredChange.Keys(ByteReader.decode(all, StatesCodec::readPut)));
      case SYNCED ->
          new PartitionEvent.Encoded(
              in.takeRest(),
              all -> new StoredChange.Synced(ByteReader.decode(all, StatesCodec::readPage)));
      case COMPLETE_OF_MANY ->
          new PartitionEvent.Forced(
              new StoredChange.Complete(
                  in.takeBoolean(),
                  in.takeVarint(),
                  (int) in.takeUpTo(Integer.MAX_VALUE, "a number of replicas")));
      case COMPLETE ->
          new PartitionEvent.Forced(new StoredChange.Complete(in.takeBoolean(), in.takeVarint()));
      case COMPLETE_EVERYWHERE ->
          new PartitionEvent.Forced(new StoredChange.Complete(in.takeBoolean(), 0));
      default -> throw unknown(name);
    };
  }
}
