package dev.memdi.command.dump;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.list.ListView;
import dev.memdi.command.sortedset.Scored;
import dev.memdi.command.sortedset.ScoredList;
import dev.memdi.command.sortedset.SortedSetView;
import dev.memdi.command.stream.StreamPieces;
import dev.memdi.command.types.DataTypes;
import dev.memdi.rdb.ModuleType;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbException;
import dev.memdi.rdb.RdbKey;
import dev.memdi.rdb.RdbListener;
import dev.memdi.rdb.RdbReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Builds the value of a payload, which then replaces the key with one event. */
final class RestoredValue implements RdbListener {
  private final Arguments in;
  private final Keys keys;
  private final Key key;
  private final boolean hasExpired;
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();
  private final List<Scored> scored = new ScoredList(); // they are sorted at the end
  private @Nullable CollectionView collection;
  private @Nullable StreamPieces stream;
  private boolean isEmpty = true;

  private RestoredValue(Arguments in, Keys keys, boolean hasExpired) {
    this.in = in;
    this.keys = keys;
    this.key = in.key(1);
    this.hasExpired = hasExpired;
  }

  /** If the key has expired, it only checks the payload and deletes the old value. */
  static void restore(Arguments in, Keys keys, Bytes payload, boolean hasExpired) {
    try {
      RestoredValue value = new RestoredValue(in, keys, hasExpired);
      // Deleted entries of a stream and the like are never stored, so they count as they expand.
      LongConsumer decompressed = keys.allowsLargeData() ? bytes -> keys.hold(1, bytes) : null;
      RdbReader.readIntactDump(payload, in.argument(1), decompressed, value);
    } catch (IOException bad) {
      throw CommandException.badData(
          bad instanceof RdbException located ? located.reason() : bad.toString());
    }
  }

  @Override
  public void key(RdbKey ignored) {}

  /** Earlier releases have refused such payloads, so the replay of their logs must too. */
  @Override
  public boolean wants(ModuleType type) {
    return switch (type) {
      case JSON, BLOOM -> Feature.DOCUMENTS.isIn(in.context().level());
    };
  }

  @Override
  public void piece(Piece piece) {
    isEmpty = false;
    if (hasExpired) {
      return;
    }
    switch (piece) {
      case Piece.Text part -> {
        keys.checkLength(key, (long) text.size() + part.bytes().length());
        text.writeBytes(part.bytes().array());
      }
      case Piece.Items(var values) -> {
        values.forEach(value -> keys.checkLength(key, value.length()));
        CollectionView list = as(CollectionType.LIST);
        list.fill(() -> new ListView(list).push(false, values));
      }
      case Piece.Members(var members) -> {
        CollectionView set = as(CollectionType.SET);
        set.fill(() -> members.forEach(member -> put(set, member, Bytes.EMPTY)));
      }
      case Piece.Scores(var scores) -> {
        SortedSetView set = new SortedSetView(as(CollectionType.SORTED_SET));
        for (Piece.Score each : scores) {
          keys.checkLength(key, each.member().length());
          if (keys.allowsLargeData()) {
            keys.hold(1, ScoredList.BYTES_PER_MEMBER + each.member().length());
            scored.add(new Scored(each.member(), each.score()));
          } else {
            checkNew(Double.isNaN(set.put(each.member(), each.score())));
          }
        }
      }
      case Piece.Fields(var fields) -> add(fields);
      case Piece.ModuleValue(var type, var bytes) -> {
        keys.hold(1, bytes.length());
        DataTypes.of(type.collection).converter(0).restore(keys, key, as(type.collection), bytes);
      }
      default -> {
        stream = stream == null ? new StreamPieces(keys, key, as(CollectionType.STREAM)) : stream;
        stream.add(piece);
      }
    }
  }

  @Override
  public void endOfKey() {
    if (isEmpty) {
      throw CommandException.badData("the value has no elements");
    } else if (hasExpired) {
      keys.delete(key);
    } else if (stream != null) {
      stream.changed();
    } else if (collection != null) {
      checkNew(scored.isEmpty() || new SortedSetView(collection).fill(scored, true));
      collection.changed(Cause.RESTORE);
    } else {
      keys.setString(key, Bytes.wrap(text.toByteArray()), false, Cause.RESTORE);
    }
  }

  private void add(List<Piece.Field> fields) {
    CollectionView hash = as(CollectionType.HASH);
    if (fields.stream().allMatch(field -> field.expiresAt() == RdbKey.NEVER)) {
      hash.fill(() -> fields.forEach(field -> put(hash, field.name(), field.value())));
      return;
    }
    long fromUnix = keys.shardTimeAt(in.epochMillis()) - in.epochMillis();
    for (Piece.Field field : fields) {
      if (field.expiresAt() == RdbKey.NEVER) {
        put(hash, field.name(), field.value());
      } else if (field.expiresAt() > in.epochMillis()) {
        put(hash, field.name(), field.value());
        hash.setDeadline(
            field.name(), Math.max(field.expiresAt() + fromUnix, keys.shardTime() + 1));
      } else {
        keys.spend(1);
      }
    }
  }

  private CollectionView as(CollectionType type) {
    collection = collection == null ? keys.replacement(key, type) : collection;
    return collection;
  }

  private void put(CollectionView into, Bytes name, Bytes value) {
    keys.checkLength(key, Math.max(name.length(), value.length()));
    checkNew(into.part(0).put(name, value) == null);
  }

  private static void checkNew(boolean isNew) {
    if (!isNew) {
      throw CommandException.badData("the value has an element twice");
    }
  }
}
