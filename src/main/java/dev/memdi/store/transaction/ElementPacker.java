package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.store.transaction.ShardEffects.ElementWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Collects the changes of a collection, and compresses many of them into blocks. So millions take
 * few objects, and the logs get a fraction of their bytes. It uses Deflate, which every node has.
 */
final class ElementPacker {
  private static final int BLOCK_BYTES = 64 << 10;

  /**
   * The maximum that a block can have: one change that is not large is added to a nearly full one.
   */
  static final int MAX_BLOCK_BYTES = 4 * BLOCK_BYTES;

  private final boolean packs;
  private final LongConsumer kept;
  private final List<ElementWrite> writes = new ArrayList<>();
  private final List<ElementWrite> pending = new ArrayList<>();
  private final ByteWriter block = new ByteWriter(0);
  private long pendingBytes;
  private int level = Deflater.BEST_SPEED;

  /**
   * @param packs whether all nodes can read blocks
   * @param kept gets the size of each block or large change, and may throw if they are too many
   */
  ElementPacker(boolean packs, LongConsumer kept) {
    this.packs = packs;
    this.kept = kept;
  }

  /** Adds a change whose places and value have that many bytes. */
  void add(ElementWrite write, long bytes) {
    if (!packs || bytes > BLOCK_BYTES) {
      kept.accept(packs ? bytes : 0);
      finish().add(write);
      return;
    }
    pending.add(write);
    pendingBytes += bytes + 3;
    if (pendingBytes >= BLOCK_BYTES) {
      writes.add(pack());
    }
  }

  /** All changes so far, in order. */
  List<ElementWrite> finish() {
    writes.addAll(pending);
    pending.clear();
    pendingBytes = 0;
    return writes;
  }

  private ElementWrite pack() {
    block.truncate(0);
    pending.forEach(write -> ShardEffects.put(write, block));
    pending.clear();
    pendingBytes = 0;
    byte[] out = new byte[block.size() + block.size() / 8 + 64]; // more than Deflate ever needs
    try (Deflater deflater = new Deflater(level, true)) {
      deflater.setInput(block.array(), 0, block.size());
      deflater.finish();
      int length = deflater.deflate(out);
      kept.accept(length);
      if (length > block.size() * 3L / 4) {
        level = Deflater.NO_COMPRESSION; // such data would take long, for little gain
      }
      return new ElementWrite.Packed(block.size(), Bytes.copyOf(out, 0, length));
    }
  }

  static void unpack(ElementWrite.Packed packed, Consumer<ElementWrite> each) {
    byte[] block = new byte[packed.length()];
    try (Inflater inflater = new Inflater(true)) {
      inflater.setInput(packed.deflated().array());
      if (inflater.inflate(block) != block.length) {
        throw new MalformedBytesException("a block of changes is too short");
      }
    } catch (DataFormatException e) {
      throw new MalformedBytesException("a block of changes is unreadable: " + e.getMessage());
    }
    for (ByteReader in = new ByteReader(block, 0, block.length); in.remaining() > 0; ) {
      each.accept(ShardEffects.takeElement(in));
    }
  }
}
