package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import scala.Option;

/**
 * The stored bytes of events, snapshots and states. Pekko's serializers write the objects in them.
 *
 * <pre>
 *   event    = version, time, writer's UUID, manifest of its adapter, object, metadata
 *   snapshot = version, time, object, metadata
 *   state    = version, time, object
 *   object   = serializer's ID, its manifest, bytes
 *   metadata = whether there is any, object
 * </pre>
 */
record StoredFormat(Serialization serialization) {
  private static final int VERSION = 1;

  static StoredFormat of(ClassicActorSystemProvider system) {
    return new StoredFormat(SerializationExtension.get(system));
  }

  Bytes encodeEvent(PersistentRepr event, Object payload, long millis) {
    ByteWriter out = begin(millis);
    out.putText(event.writerUuid());
    out.putText(event.manifest());
    putObject(payload, out);
    putMetadata(event.metadata(), out);
    return out.toBytes();
  }

  PersistentRepr decodeEvent(String persistenceId, long sequenceNr, Bytes stored) {
    ByteReader in = open(stored);
    long millis = in.takeLong();
    String writer = in.takeText();
    String manifest = in.takeText();
    PersistentRepr event =
        PersistentRepr.apply(
                takeObject(in),
                sequenceNr,
                persistenceId,
                manifest,
                /* deleted= */ false,
                ActorRef.noSender(),
                writer)
            .withTimestamp(millis);
    return in.takeBoolean() ? event.withMetadata(takeObject(in)) : event;
  }

  Bytes encodeSnapshot(SnapshotMetadata about, Object snapshot) {
    ByteWriter out = begin(about.timestamp());
    putObject(snapshot, out);
    putMetadata(about.metadata(), out);
    return out.toBytes();
  }

  SelectedSnapshot decodeSnapshot(String persistenceId, long sequenceNr, Bytes stored) {
    ByteReader in = open(stored);
    var about = new SnapshotMetadata(persistenceId, sequenceNr, in.takeLong());
    Object snapshot = takeObject(in);
    return new SelectedSnapshot(
        in.takeBoolean() ? about.withMetadata(takeObject(in)) : about, snapshot);
  }

  Bytes encodeState(Object state, long millis) {
    ByteWriter out = begin(millis);
    putObject(state, out);
    return out.toBytes();
  }

  Object decodeState(Bytes stored) {
    ByteReader in = open(stored);
    var unusedTime = in.takeLong();
    return takeObject(in);
  }

  static long timeOf(Bytes stored) {
    return open(stored).takeLong();
  }

  private static ByteWriter begin(long millis) {
    ByteWriter out = new ByteWriter();
    out.putByte(VERSION);
    out.putLong(millis);
    return out;
  }

  private static ByteReader open(Bytes stored) {
    ByteReader in = new ByteReader(stored);
    int version = in.takeByte();
    if (version != VERSION) {
      throw new IllegalStateException(
          "the stored value has the unknown format %d: upgrade memdi's library".formatted(version));
    }
    return in;
  }

  private void putMetadata(Option<Object> metadata, ByteWriter out) {
    out.putBoolean(metadata.isDefined());
    if (metadata.isDefined()) {
      putObject(metadata.get(), out);
    }
  }

  private void putObject(Object value, ByteWriter out) {
    Serializer serializer = serialization.findSerializerFor(value);
    out.putInt(serializer.identifier());
    out.putText(Serializers.manifestFor(serializer, value));
    out.putBytes(Bytes.wrap(serialization.serialize(value).get()));
  }

  private Object takeObject(ByteReader in) {
    int serializer = in.takeInt();
    String manifest = in.takeText();
    return serialization.deserialize(in.takeBytes().array(), serializer, manifest).get();
  }
}
