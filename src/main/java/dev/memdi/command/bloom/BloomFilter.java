package dev.memdi.command.bloom;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.jdk.Digests;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A Bloom filter as one command reads and changes it.
 *
 * <p>Part 0 has the {@link BloomHeader} under the empty name. A block's name is the number of its
 * sub-filter (2 bytes) and its own number (4). A block without items is not stored, so neither a
 * reservation nor growth writes a whole array.
 */
public final class BloomFilter {
  /** The result of adding an item. */
  enum Addition {
    ADDED,
    PRESENT,
    FULL
  }

  private static final Bytes HEADER = Bytes.EMPTY;
  private static final int NAME_BYTES = Short.BYTES + Integer.BYTES;
  private static final int HASHED_BYTES_PER_UNIT = 64;

  /** The units of work for sizing a sub-filter of several blocks. */
  private static final int SIZING = 2000;

  private final Keys keys;
  private final CollectionView collection;
  private final BloomHeader header;
  private final MessageDigest digest = Digests.sha256();

  /** A command writes each block once, however many of its items fall into that block. */
  private final Map<Bytes, byte[]> changedBlocks = new TreeMap<>();

  private BloomFilter(Keys keys, CollectionView collection, BloomHeader header) {
    this.keys = keys;
    this.collection = collection;
    this.header = header;
  }

  /** Returns null if the key does not exist. */
  static @Nullable BloomFilter open(Keys keys, Key key) {
    CollectionView collection = keys.collection(key, CollectionType.BLOOM);
    return collection.exists() ? new BloomFilter(keys, collection, headerOf(collection)) : null;
  }

  /** A filter for a key that does not exist. {@link #save} creates the key. */
  static BloomFilter create(Keys keys, Key key, BloomHeader header) {
    BloomFilter filter = new BloomFilter(keys, keys.collection(key, CollectionType.BLOOM), header);
    filter.grow();
    return filter;
  }

  /** Throws {@link CommandException} unless restored elements form a filter. */
  public static void check(CollectionView collection) {
    List<SubFilter> subFilters = headerOf(collection).subFilters();
    collection
        .part(0)
        .scan(
            CollectionView.Part.after(HEADER),
            null,
            false,
            block -> {
              if (!isBlock(block, subFilters)) {
                throw CommandException.badData("a block of a Bloom filter is invalid");
              }
              return true;
            });
  }

  private static boolean isBlock(Element block, List<SubFilter> subFilters) {
    if (block.name().length() != NAME_BYTES || block.value().length() != SubFilter.BLOCK_BYTES) {
      return false;
    }
    ByteBuffer name = ByteBuffer.wrap(block.name().array());
    int number = Short.toUnsignedInt(name.getShort());
    return number < subFilters.size()
        && Integer.toUnsignedLong(name.getInt()) < subFilters.get(number).blocks();
  }

  private static BloomHeader headerOf(CollectionView collection) {
    return BloomHeader.decode(
        Objects.requireNonNullElse(collection.part(0).get(HEADER), Bytes.EMPTY));
  }

  BloomHeader header() {
    return header;
  }

  boolean contains(Bytes item) {
    return matches(hash(item));
  }

  Addition add(Bytes item) {
    ItemHash hash = hash(item);
    if (matches(hash)) {
      return Addition.PRESENT;
    }
    if (header.items() == header.capacity()) {
      if (!header.canGrow()) {
        return Addition.FULL;
      }
      grow();
    }
    SubFilter newest = header.subFilters().getLast();
    newest.add(changedBlocks.computeIfAbsent(blockName(newest, hash), this::copyOfBlock), hash);
    header.countItem();
    return Addition.ADDED;
  }

  /** Writes the changes, if there are any. */
  void save(Cause cause) {
    if (collection.exists() && changedBlocks.isEmpty()) {
      return;
    }
    CollectionView.Part part = collection.part(0);
    keys.skim(() -> { // the copies of the blocks are counted already
      part.put(HEADER, header.encode());
      changedBlocks.forEach((name, block) -> part.put(name, Bytes.wrap(block)));
    });
    collection.changed(cause);
  }

  private void grow() {
    keys.spend(header.grow().blocks() > 1 ? SIZING : 1);
  }

  private ItemHash hash(Bytes item) {
    keys.spend(2L + header.subFilters().size() + item.length() / HASHED_BYTES_PER_UNIT);
    return ItemHash.of(item, digest);
  }

  private boolean matches(ItemHash hash) {
    for (SubFilter subFilter : header.subFilters().reversed()) { // the later ones have most items
      Bytes name = blockName(subFilter, hash);
      byte[] changed = changedBlocks.get(name);
      byte[] block = changed == null ? storedBlock(name) : changed;
      if (block != null && subFilter.contains(block, hash)) {
        return true;
      }
    }
    return false;
  }

  private byte[] copyOfBlock(Bytes name) {
    keys.hold(1, SubFilter.BLOCK_BYTES);
    byte[] stored = storedBlock(name);
    return stored == null ? new byte[SubFilter.BLOCK_BYTES] : stored.clone();
  }

  private byte @Nullable [] storedBlock(Bytes name) {
    @Nullable Bytes[] found = new Bytes[1];
    keys.skim(() -> found[0] = collection.part(0).get(name));
    Bytes block = found[0];
    return block == null ? null : block.array();
  }

  private static Bytes blockName(SubFilter subFilter, ItemHash hash) {
    ByteBuffer name = ByteBuffer.allocate(NAME_BYTES);
    return Bytes.wrap(
        name.putShort((short) subFilter.number()).putInt(subFilter.blockOf(hash)).array());
  }
}
